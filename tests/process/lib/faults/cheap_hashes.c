// An LD_PRELOAD library that makes new password hashes as cheap as argon2id
// allows. A real hash takes 64 MiB and 0.1 s, and the tests create thousands of
// users. Verification becomes cheap too, because a hash contains its cost
// parameters.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sodium.h>
#include <string.h>

int crypto_pwhash_str(char out[crypto_pwhash_STRBYTES], const char* password,
                      unsigned long long size, unsigned long long passes,
                      size_t memory) {
  __typeof__(crypto_pwhash_str)* real = dlsym(RTLD_NEXT, "crypto_pwhash_str");
  return real(out, password, size, crypto_pwhash_OPSLIMIT_MIN,
              crypto_pwhash_MEMLIMIT_MIN);
}

// For an unknown user, the node verifies the password against a full-cost dummy
// hash with an all-zero salt. Skip that work.
int crypto_pwhash_str_verify(const char* hash, const char* password,
                             unsigned long long size) {
  __typeof__(crypto_pwhash_str_verify)* real
    = dlsym(RTLD_NEXT, "crypto_pwhash_str_verify");
  return strstr(hash, "$AAAAAAAAAAAAAAAAAAAAAA$") ? -1
                                                  : real(hash, password, size);
}

// Reports cheap hashes as up to date. Otherwise every login would rehash the
// password.
int crypto_pwhash_str_needs_rehash(const char hash[crypto_pwhash_STRBYTES],
                                   unsigned long long passes, size_t memory) {
  __typeof__(crypto_pwhash_str_needs_rehash)* real
    = dlsym(RTLD_NEXT, "crypto_pwhash_str_needs_rehash");
  return real(hash, crypto_pwhash_OPSLIMIT_MIN, crypto_pwhash_MEMLIMIT_MIN);
}
