// Makes third-party libraries deterministic and fast.
#include "auth/password.hpp"
#include "support/invariant.hpp"
#include "tests/simulator/cluster/globals.hpp"

#include <openssl/rand.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <sodium.h>

// The linker redirects these calls (cmake/tests.cmake), so that Argon2 runs at
// its lowest cost instead of for 50 ms.
extern "C" {

int __wrap_crypto_pwhash_str(char* out, const char* password,
                             unsigned long long size, unsigned long long,
                             std::size_t) {
  return crypto_pwhash_argon2id_str(out, password, size,
                                    crypto_pwhash_OPSLIMIT_MIN,
                                    crypto_pwhash_MEMLIMIT_MIN);
}

// The only costly hash is the placeholder for users without a password.
int __wrap_crypto_pwhash_str_verify(const char* hash, const char* password,
                                    unsigned long long size) {
  return caucus::auth::needs_rehash(hash)
           ? -1
           : crypto_pwhash_argon2id_str_verify(hash, password, size);
}

int __wrap_crypto_pwhash_str_needs_rehash(const char* hash, unsigned long long,
                                          std::size_t) {
  return crypto_pwhash_argon2id_str_needs_rehash(
    hash, crypto_pwhash_OPSLIMIT_MIN, crypto_pwhash_MEMLIMIT_MIN);
}
}

namespace caucus::simulator {

namespace {

random_source entropy{0};

void fill(void* bytes, std::size_t size) {
  std::generate_n(static_cast<unsigned char*>(bytes), size,
                  [] { return entropy.next(); });
}

void seed_cryptography() {
  static randombytes_implementation sodium{};
  sodium.implementation_name = [] { return "simulator"; };
  sodium.random = [] { return static_cast<std::uint32_t>(entropy.next()); };
  sodium.buf = fill;
  randombytes_set_implementation(&sodium);
  static RAND_METHOD openssl{};
  openssl.bytes = [](unsigned char* bytes, int size) {
    fill(bytes, static_cast<std::size_t>(size));
    return 1;
  };
  RAND_set_rand_method(&openssl);
}

class trace_sink final
  : public spdlog::sinks::base_sink<spdlog::details::null_mutex> {
public:
  explicit trace_sink(event_loop& loop) : loop_(loop) {}

private:
  void sink_it_(const spdlog::details::log_msg& message) override {
    const std::string_view line{message.payload.data(), message.payload.size()};
    if (message.level >= spdlog::level::err)
      loop_.fail(line);
    loop_.trace("log ", line);
  }
  void flush_() override {}

  event_loop& loop_;
};

} // namespace

void capture_libraries(event_loop& loop) {
  entropy = random_source{loop.random().next()};
  seed_cryptography();
  if (!auth::initialise())
    loop.fail("libsodium does not start");
  spdlog::set_default_logger(spdlog::create<trace_sink>("simulator", loop));
  abort_on_broken_invariants();
}

} // namespace caucus::simulator
