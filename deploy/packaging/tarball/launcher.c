// The tarball's bin/PROGRAM: runs libexec/PROGRAM with the bundled dynamic
// loader and libraries. A launcher is needed because an ELF interpreter path
// cannot be relative to the binary, and a script would require a shell.
#define _GNU_SOURCE
#include <sys/auxv.h>

#include <err.h>
#include <libgen.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { cannot_run = 127 };

static char* join(const char* first, const char* second) {
  char* text = NULL;
  if (asprintf(&text, "%s%s", first, second) < 0)
    err(cannot_run, "asprintf");
  return text;
}

/// Returns the installation prefix (the parent of bin/), even without /proc.
static const char* find_prefix(void) {
  char* self = realpath("/proc/self/exe", NULL);
  if (self == NULL)
    self = realpath((const char*)getauxval(AT_EXECFN), NULL);
  if (self == NULL)
    err(cannot_run, "cannot find the installation directory");
  return dirname(dirname(self));
}

/// Returns the CA bundle's path, because the bundled libraries look only in
/// Debian's location. Prefers the system's bundle, which receives updates.
static const char* find_authorities(const char* prefix) {
  static const char* const bundles[] = {
    "/etc/ssl/certs/ca-certificates.crt", // Debian, Ubuntu, Arch, Alpine
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", // Fedora, RHEL
    "/etc/ssl/ca-bundle.pem",                            // SUSE
    "/etc/ssl/cert.pem",
  };
  for (size_t i = 0; i < sizeof bundles / sizeof *bundles; ++i)
    if (access(bundles[i], R_OK) == 0)
      return bundles[i];
  return join(prefix, "/share/caucus/ca-certificates.crt");
}

int main(int argc, char** argv) {
  const char* prefix = find_prefix();
  setenv("SSL_CERT_FILE", find_authorities(prefix), false);
  if (access("/usr/share/zoneinfo/tzdata.zi", R_OK) != 0)
    setenv("TZDIR", join(prefix, "/share/zoneinfo"), false);
  setenv("TERMINFO_DIRS", join(prefix, "/share/terminfo"), false);
  // The system's locales may be in the format of another C library.
  setenv("LOCPATH", join(prefix, "/lib/locale"), true);

  char* const loader[] = {join(prefix, "/lib/loader/" PROGRAM),
                          "--inhibit-cache",
                          "--library-path",
                          join(prefix, "/lib"),
                          "--argv0",
                          PROGRAM,
                          join(prefix, "/libexec/" PROGRAM)};
  const size_t count = sizeof loader / sizeof *loader;
  char** command = calloc(count + argc + 1, sizeof *command);
  if (command == NULL)
    err(cannot_run, "calloc");
  memcpy(command, loader, sizeof loader);
  memcpy(command + count, argv + 1, argc * sizeof *argv);
  execv(command[0], command);
  err(cannot_run, "%s", command[0]);
}
