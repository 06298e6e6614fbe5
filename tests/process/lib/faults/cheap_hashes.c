// Makes new password hashes as cheap as argon2id allows. For LD_PRELOAD. A real
// hash takes 64 MiB and 0.1 s, and the tests create thousands of users. Checks
// become cheap too, because a hash names its own cost.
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

// The node checks the password of an unknown user against a hash of full cost
// that nothing matches. Its salt is all zeros.
int crypto_pwhash_str_verify(const char* hash, const char* password,
                             unsigned long long size) {
  __typeof__(crypto_pwhash_str_verify)* real
    = dlsym(RTLD_NEXT, "crypto_pwhash_str_verify");
  return strstr(hash, "$AAAAAAAAAAAAAAAAAAAAAA$") ? -1
                                                  : real(hash, password, size);
}

// Otherwise each login would replace such a hash.
int crypto_pwhash_str_needs_rehash(const char hash[crypto_pwhash_STRBYTES],
                                   unsigned long long passes, size_t memory) {
  __typeof__(crypto_pwhash_str_needs_rehash)* real
    = dlsym(RTLD_NEXT, "crypto_pwhash_str_needs_rehash");
  return real(hash, crypto_pwhash_OPSLIMIT_MIN, crypto_pwhash_MEMLIMIT_MIN);
}
