// Limits of presence and typing.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Time from a user's last session to `offline`: enough to reload a page.
inline constexpr auto presence_linger = 1s;
/// A user counts as active for this time after its last active session. So a
/// glance at another window costs nothing, and no client causes more changes.
inline constexpr auto away_delay = 5s;
/// People who are told about one user's presence. Sessions that watch the user
/// with `presence.watch` do not count. Beyond: the others are not told.
/// The watchers of at least as many groups are told.
inline constexpr std::size_t presence_peers_max = 2000;
/// The watchers of a group get one event with all changes of this time.
inline constexpr auto presence_batch_time = 1s;
/// Members in one such event. Beyond: the rest is in the next one.
inline constexpr std::size_t presence_batch_max = 500;
/// Events and rows that all watchers of a group on one I/O thread get in a
/// second. Beyond: batches get smaller, then rarer, and changes arrive late.
inline constexpr std::size_t presence_batches_per_second = 1000;
inline constexpr std::size_t presence_rows_per_second = 50'000;
/// How long a new leader waits for the sessions of all nodes.
inline constexpr auto presence_recovery = 5s;
/// A new leader repeats the changes of presence in this much of its log, unless
/// they are older than the second value.
inline constexpr auto presence_repeat_span = 5s;
inline constexpr auto presence_repeat_age_max = 30s;
/// Users that a new leader sets to offline per `shard_tick`: each is a command.
/// It repeats the presence of as many.
inline constexpr std::size_t presence_gone_per_tick = 100;
/// Names in one page of the users who were online under the last leader.
inline constexpr std::size_t online_page_max = 1000;

/// Clients show typing for this time after the last `on`.
inline constexpr auto typing_lease = 7s;
/// A large group hears of one `on` in this time. Beyond: it is dropped.
inline constexpr auto large_typing_interval = 1s;
/// Conversations in which typing ends at once when its session does. Beyond: in
/// the oldest, it ends with its lease.
inline constexpr std::size_t session_typing_max = 8;

} // namespace caucus::limits
