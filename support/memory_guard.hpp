// Makes batch work, such as a backup, fail with an error instead of getting the
// process killed when a list does not fit in memory. The checks read /proc, so
// they block. They do not reserve memory.
#pragma once

#include "support/resources.hpp"

#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <utility>

namespace caucus {

/// Smaller allocations are not checked.
inline constexpr std::size_t memory_check_bytes = 8 * 1024 * 1024;
/// Memory that must remain for unchecked allocations and for other threads.
inline constexpr std::size_t memory_headroom_bytes = 16 * 1024 * 1024;

struct memory_shortage : std::runtime_error {
  using runtime_error::runtime_error;
};

/// Throws `memory_shortage` unless `bytes` can be allocated.
inline void require_memory(std::uint64_t bytes, const char* root = "/") {
  if (bytes < memory_check_bytes)
    return;
  const auto needed = bytes + memory_headroom_bytes;
  if (const auto available = read_available_memory(root); available < needed)
    throw memory_shortage{"not enough memory: the next step needs "
                          + std::to_string(((needed - 1) >> 20) + 1)
                          + " MiB, but only " + std::to_string(available >> 20)
                          + " MiB are available. Raise the memory limit"};
}

/// Call this after each new item. It periodically requires the memory for the
/// next items, at 1 KiB each, and for a vector's reallocation.
template <class Container>
void check_growth(const Container& items, const char* root = "/") {
  constexpr std::size_t period = memory_check_bytes / 1024;
  if (items.size() % period != 0)
    return;
  auto bytes = memory_check_bytes;
  if constexpr (requires { items.capacity(); })
    if (items.capacity() - items.size() < period)
      bytes += items.capacity() * sizeof(typename Container::value_type);
  require_memory(bytes, root);
}

template <class Vector>
void push_checked(Vector& items, typename Vector::value_type item) {
  items.push_back(std::move(item));
  check_growth(items);
}

} // namespace caucus
