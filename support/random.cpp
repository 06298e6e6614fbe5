// Random numbers from libsodium.
#include "support/random.hpp"

#include <sodium.h>

namespace caucus {

std::uint64_t random_number() {
  // Until libsodium is initialised, its generator is not thread safe.
  [[maybe_unused]] static const int initialised = sodium_init();
  std::uint64_t number = 0;
  randombytes_buf(&number, sizeof number);
  return number == 0 ? 1 : number;
}

} // namespace caucus
