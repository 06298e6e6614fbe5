// Limits for message retention.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// The allowed range of `--keep-messages` and a group's `keep_messages_s`.
inline constexpr std::chrono::seconds keep_messages_min{10};
inline constexpr std::chrono::seconds keep_messages_max{
  std::chrono::days{36'500}};

/// Maximum conversations scanned, and expired messages or other conversation
/// entries found, in one step of the background retention scan.
inline constexpr std::size_t retention_step_conversations = 100;
inline constexpr std::uint64_t retention_step_entries = 500;
/// The pause after scanning a shard for expired messages is proportional to the
/// number of conversations scanned on this node. Retention therefore adds the
/// same small load to an idle node of any size.
inline constexpr std::chrono::milliseconds retention_pause_min{2000};
inline constexpr std::chrono::milliseconds retention_pause_each{10};

/// Before an operator shortens the retention period, each node spends up to
/// this long counting what would be deleted. On timeout, the count is reported
/// as a lower bound.
inline constexpr std::chrono::seconds expired_count_time{3};
/// When an operator previews a shorter retention period, the conversation
/// entries that would expire are counted exactly up to this many per
/// conversation, and estimated by sampling above that.
inline constexpr std::uint64_t expired_count_exact = 500;

/// Message retention ignores a forward jump of the wall clock that is larger
/// than this, until the jump has persisted for `clock_jump_wait`.
inline constexpr std::chrono::minutes clock_jump_max{1};
inline constexpr std::chrono::hours clock_jump_wait{24};
/// If a node's clock differs from its peers' clocks by more than this, the node
/// reports a problem, and retention never runs ahead of the peers' time.
inline constexpr std::chrono::minutes clock_skew_max{1};
/// How often a node persists the clock that it uses to expire messages. After a
/// restart, any advance beyond `clock_stop_max` from the stored time is treated
/// as a clock jump.
inline constexpr std::chrono::minutes clock_store_interval{5};
inline constexpr std::chrono::minutes clock_stop_max{10};

} // namespace caucus::limits
