// Random seeds for delays, so that actors that failed together do not retry
// together.
#pragma once

#include "actors/runtime/backoff.hpp"
#include "support/random.hpp"

#include <chrono>
#include <cstdint>
#include <random>

namespace caucus {

/// Returns a seed for one actor's jitter. Do not seed from ids or clocks:
/// actors created together would get nearly the same delays. Thread safe. Only
/// the first call on each thread reads the system's entropy source.
[[nodiscard]] inline std::uint32_t fresh_seed() {
  thread_local std::mt19937 source{random_number()};
  return static_cast<std::uint32_t>(source());
}

/// A random time between half of `wait` and all of it.
[[nodiscard]] inline std::chrono::milliseconds
with_jitter(std::chrono::milliseconds wait) {
  std::minstd_rand rng{fresh_seed()};
  return backoff{wait, wait}.next(rng);
}

} // namespace caucus
