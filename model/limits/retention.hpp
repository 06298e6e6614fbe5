// Limits of retention: the removal of old messages.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// `--keep-messages` and a group's `keep_messages_s`. Beyond: refused.
inline constexpr std::chrono::seconds keep_messages_min{10};
inline constexpr std::chrono::seconds keep_messages_max{
  std::chrono::days{36'500}};

/// One step looks at this many conversations, and ends earlier once it has
/// found this many expired entries. Beyond: the next step goes on.
inline constexpr std::size_t retention_step_conversations = 100;
inline constexpr std::uint64_t retention_step_entries = 500;
/// The pause after a pass over a shard grows with the conversations of all
/// passes here. So retention takes the same small share of any idle node.
inline constexpr std::chrono::milliseconds retention_pause_min{2000};
inline constexpr std::chrono::milliseconds retention_pause_each{10};

/// Before an operator shortens a time, each node counts for this long what
/// that removes. Beyond: the operator hears "at least".
inline constexpr std::chrono::seconds expired_count_time{3};
/// The count reads so many entries of a conversation. Beyond: a sample.
inline constexpr std::uint64_t expired_count_exact = 500;

/// If the wall clock jumps further ahead, retention ignores the jump until it
/// has lasted for `clock_jump_wait`.
inline constexpr std::chrono::minutes clock_jump_max{1};
inline constexpr std::chrono::hours clock_jump_wait{24};
/// A node stores the time of retention this often. At a start, the date may be
/// `clock_stop_max` later than that. Beyond: the rest counts as a jump.
inline constexpr std::chrono::minutes clock_store_interval{5};
inline constexpr std::chrono::minutes clock_stop_max{10};

} // namespace caucus::limits
