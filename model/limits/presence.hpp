// Limits of presence.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Time from a user's last session to `offline`: enough to reload a page.
inline constexpr auto presence_linger = 1s;
/// People who are told about one user's presence. Sessions that watch the user
/// with `presence.watch` do not count. Beyond: the others are not told.
inline constexpr std::size_t presence_peers_max = 2000;
/// Members of a user's groups that one node reads to find these people. Beyond:
/// members of further groups are not told.
inline constexpr std::size_t presence_members_max = 16'000;
/// The watchers of a group get one event with all changes of this time.
inline constexpr auto presence_batch_time = 1s;
/// Members in one such event. Beyond: the rest is in the next one.
inline constexpr std::size_t presence_batch_max = 500;
/// Attempts, two or three a second, to find out who sees a user's presence
/// while a shard has no leader. Beyond: only the people known so far are told.
inline constexpr int presence_peer_tries_max = 60;
/// Attempts to find out who is online for a new session, with growing pauses of
/// 14 s in all. Beyond: it learns that from `conv.members` and from changes.
inline constexpr int presence_greeting_tries_max = 7;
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

} // namespace caucus::limits
