// Limits for invite links. The state machine reads most of them, so changing a
// value requires a new cluster version (see `changed_limit`).
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum invites per creator and shard. At the limit, the oldest inactive
/// invite is deleted. If all are active, creation returns `too_large`.
inline constexpr std::size_t invites_per_creator_max = 200;
/// The maximum `expires_s` and `max_uses`. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::chrono::seconds invite_life_max = std::chrono::days{3650};
inline constexpr std::uint32_t invite_uses_max = 1'000'000;
/// An inactive invite of this age is deleted when its creator creates another
/// invite in the same shard.
inline constexpr auto invite_kept = std::chrono::days{90};
/// Maximum pending registrations per invite. Above this limit, the oldest
/// registration is forgotten, but still counts as a use of the invite.
inline constexpr std::size_t invite_reservations_max = 128;

} // namespace caucus::limits
