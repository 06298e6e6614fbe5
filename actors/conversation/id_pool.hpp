// Message ids that one conversation has leased from the sequencer, the actor
// that generates ids.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <optional>

namespace caucus {

/// Hands out leased ids in increasing order, and discards ids whose embedded
/// timestamp is stale. The lease size doubles when a lease is used up, and
/// resets to 1 when ids are discarded, so a quiet conversation wastes few ids.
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

  /// Returns the next id above `floor`, or nothing if a new lease is needed.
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
