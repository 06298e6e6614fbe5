// Rate-limits socket input that no other limit covers
// (docs/internals/entry_points.md).
#pragma once

#include "net/admission/address_guard.hpp"
#include "net/socket/io_thread.hpp"

#include <algorithm>
#include <cstdint>

namespace caucus::net {

/// The socket counts every byte that it reads, and the HTTP or WebSocket layer
/// exempts the bytes that are charged elsewhere. The remainder is charged to
/// the client's IP prefix, so unforeseen kinds of input are rate-limited by
/// default.
class input_meter {
public:
  /// Sets the IP address to charge. With 0, bytes are counted but not charged.
  void set_charged_prefix(address_guard& guard, const io_thread& io,
                          address_key charged_prefix) {
    guard_ = &guard;
    io_ = &io;
    charged_prefix_ = charged_prefix;
  }

  void add(std::size_t bytes) {
    uncharged_ += static_cast<std::int64_t>(bytes);
  }

  /// Exempts bytes from this rate limit. They may not have arrived yet. The
  /// count is clamped, because it can come from a client-supplied length.
  void exempt(std::uint64_t bytes) {
    constexpr std::uint64_t bytes_max = 1ULL << 60;
    uncharged_ -= static_cast<std::int64_t>(std::min(bytes, bytes_max));
  }

  void reset() { uncharged_ = 0; }

  /// Charges the accumulated bytes once they reach a threshold. Returns false
  /// if the IP prefix is throttled, in which case reading must pause.
  [[nodiscard]] bool try_charge_input() {
    if (charged_prefix_ == 0
        || uncharged_ < std::int64_t{limits::uncharged_input_bytes_max})
      return true;
    if (!guard_->try_charge(charged_prefix_, units(), now()))
      return false;
    reset();
    return true;
  }

  /// Charges the accumulated bytes even if that exceeds the rate limit, and
  /// discards any credit left over from `exempt`.
  void settle() {
    if (charged_prefix_ != 0 && units() != 0)
      guard_->owe(charged_prefix_, units(), now());
    reset();
  }

private:
  [[nodiscard]] std::uint32_t units() const {
    return static_cast<std::uint32_t>(
      std::max<std::int64_t>(uncharged_, 0)
      / std::int64_t{limits::input_bytes_per_unit});
  }

  [[nodiscard]] address_guard::time now() const {
    return std::chrono::milliseconds{io_->now()};
  }

  address_guard* guard_ = nullptr;
  const io_thread* io_ = nullptr;
  address_key charged_prefix_ = 0;
  std::int64_t uncharged_ = 0;
};

} // namespace caucus::net
