// Per-caller quotas for shared resource pools.
#pragma once

#include <cstddef>

namespace caucus {

/// A pool of `size` slots, in which a caller may hold at most 1/`divisor` times
/// the number of free slots. A single caller can use many slots, yet a new
/// caller finds a free slot unless many callers are at their quota. This is the
/// dynamic threshold scheme of Choudhury and Hahne, IEEE/ACM Transactions on
/// Networking 6(2), 1998.
struct fair_share {
  /// Fails to compile if 12 callers could use more than 95% of the pool. In the
  /// worst case, each caller takes its full quota before the next one arrives.
  consteval fair_share(std::size_t size, std::size_t divisor)
    : size(size), divisor(divisor) {
    auto free = size;
    for (int caller = 0; caller < 12; ++caller)
      free -= (free + divisor) / (divisor + 1);
    if (free * 20 < size)
      throw "12 callers at their full quota must leave 5% of the capacity "
            "free: raise the divisor";
  }

  std::size_t size;
  std::size_t divisor;

  /// Whether a caller that holds `held` of the `used` slots may acquire
  /// another.
  [[nodiscard]] constexpr bool allows(std::size_t held,
                                      std::size_t used) const noexcept {
    return used < size && held * divisor < size - used;
  }
};

} // namespace caucus
