// Limits for the admission queue, which prioritises messages over other
// requests (docs/internals/decisions/0050-back-pressure.md).
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Maximum users per I/O thread with non-message requests in flight. Requests
/// from further users wait in their connections, and are admitted in FIFO
/// order.
inline constexpr std::size_t admitted_users_max = 128;
/// A user with requests in flight stops counting towards `admitted_users_max`
/// after this time, so that stalled requests, such as those to a hung leader,
/// cannot block other users.
inline constexpr std::chrono::seconds admission_lease{1};
/// Requests that delay a chat message bypass the admission queue. On average, a
/// connection may have one such request per interval.
inline constexpr std::chrono::milliseconds expedite_interval{500};

} // namespace caucus::limits
