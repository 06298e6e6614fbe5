// Limits of invite links. Apply reads most of them, so another
// value needs a `changed_limit`.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Links of one creator in one shard. Beyond: the oldest one that no longer
/// works is deleted. If all of them work: `too_large`.
inline constexpr std::size_t invites_per_creator_max = 200;
/// The largest `expires_s` and `max_uses`. Beyond: `bad_request`.
inline constexpr std::chrono::seconds invite_life_max = std::chrono::days{3650};
inline constexpr std::uint32_t invite_uses_max = 1'000'000;
/// A link that no longer works is deleted when it is this old, and its creator
/// makes another one in its shard.
inline constexpr auto invite_kept = std::chrono::days{90};
/// Unfinished registrations that a link remembers. Beyond: it forgets the
/// oldest, whose use stays counted.
inline constexpr std::size_t invite_reservations_max = 128;

} // namespace caucus::limits
