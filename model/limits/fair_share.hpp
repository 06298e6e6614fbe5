// How much of a shared pool one caller may hold.
#pragma once

#include <cstddef>

namespace caucus {

/// A pool with `size` places. A caller may hold at most 1/`divisor` of the
/// places that are still free. So a lone caller gets many, and a newcomer finds
/// one until many callers have taken their share. This is the dynamic threshold
/// of Choudhury and Hahne, IEEE/ACM Transactions on Networking 6(2), 1998.
struct fair_share {
  /// Does not compile if a dozen callers can use the pool up together. They get
  /// most if each takes its whole share before the next one comes.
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

  /// Whether a caller who has `held` of the `used` places may take another.
  [[nodiscard]] constexpr bool allows(std::size_t held,
                                      std::size_t used) const noexcept {
    return used < size && held * divisor < size - used;
  }
};

} // namespace caucus
