// Random numbers from libsodium, whose source the simulator replaces.
#pragma once

#include <cstdint>

namespace caucus {

/// A random, non-zero 64-bit number. Costs a system call. Thread safe.
[[nodiscard]] std::uint64_t random_number();

} // namespace caucus
