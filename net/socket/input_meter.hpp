// The price of input that no user pays for (docs/internals/entry_points.md).
#pragma once

#include "net/admission/address_guard.hpp"
#include "net/socket/io_thread.hpp"

#include <algorithm>
#include <cstdint>

namespace caucus::net {

/// The socket adds every byte that it reads, and its session exempts those that
/// have another price. The client's site pays for the rest, so input that
/// nobody has thought of is not free.
class input_meter {
public:
  /// While `payer` is 0, bytes are only counted.
  void set_payer(address_guard& guard, const io_thread& io, address_key payer) {
    guard_ = &guard;
    io_ = &io;
    payer_ = payer;
  }

  void add(std::size_t bytes) { unpaid_ += static_cast<std::int64_t>(bytes); }

  /// The bytes may be yet to come, and a client may announce any number.
  void exempt(std::uint64_t bytes) {
    constexpr std::uint64_t bytes_max = 1ULL << 60;
    unpaid_ -= static_cast<std::int64_t>(std::min(bytes, bytes_max));
  }

  void reset() { unpaid_ = 0; }

  /// False: a payment is due and the site has no units, so reading must wait.
  [[nodiscard]] bool try_pay() {
    if (payer_ == 0 || unpaid_ < std::int64_t{limits::unpaid_input_bytes_max})
      return true;
    if (!guard_->try_charge(payer_, units(), now()))
      return false;
    reset();
    return true;
  }

  /// Pays even if that leaves the site in debt, and ends all exemptions.
  void settle() {
    if (payer_ != 0 && units() != 0)
      guard_->owe(payer_, units(), now());
    reset();
  }

private:
  [[nodiscard]] std::uint32_t units() const {
    return static_cast<std::uint32_t>(
      std::max<std::int64_t>(unpaid_, 0)
      / std::int64_t{limits::input_bytes_per_unit});
  }

  [[nodiscard]] address_guard::time now() const {
    return std::chrono::milliseconds{io_->now()};
  }

  address_guard* guard_ = nullptr;
  const io_thread* io_ = nullptr;
  address_key payer_ = 0;
  std::int64_t unpaid_ = 0;
};

} // namespace caucus::net
