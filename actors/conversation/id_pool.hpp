// Ids that the sequencer leased to one conversation.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

/// Hands out leased ids in rising order, and drops ids whose time part is out
/// of date. The next lease doubles when one was used up in time, and falls back
/// to one id when ids were dropped, so a quiet conversation wastes few.
class id_pool {
public:
  /// How many ids to lease next, if `waiting` messages need one each.
  [[nodiscard]] std::uint32_t want(std::size_t waiting) const noexcept {
    const auto least = std::max<std::size_t>(waiting, size_);
    return static_cast<std::uint32_t>(
      std::clamp<std::size_t>(least, 1, limits::lease_ids_max));
  }

  void add(const id_lease& lease, mono_ms now) noexcept {
    next_ = lease.first.value();
    end_ = next_ + lease.count;
    leased_at_ = now;
  }

  /// The next id, above `floor`. Empty: lease more ids first.
  std::optional<message_id> take(mono_ms now, message_id floor) noexcept {
    if (next_ == end_)
      return std::nullopt;
    if (now - leased_at_ > in_ms(limits::lease_age_max)
        || next_ <= floor.value()) {
      next_ = end_;
      size_ = 1;
      return std::nullopt;
    }
    const message_id id{next_++};
    if (next_ == end_)
      size_ = std::min<std::uint32_t>(size_ * 2, limits::lease_ids_max);
    return id;
  }

private:
  std::uint64_t next_ = 0;
  std::uint64_t end_ = 0;
  mono_ms leased_at_ = 0;
  std::uint32_t size_ = 1;
};

} // namespace caucus
