// Limits of background work, long jobs and purges.
#pragma once

#include "support/version_marks.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Entries or members of a deleted conversation that one step deletes. Apply
/// reads it, so all nodes must have the same value.
inline constexpr std::uint64_t job_step_entries = 1000;
/// Reactions to deleted messages that one step empties, and votes that it
/// deletes. Beyond: another step.
inline constexpr changed_limit job_step_reactions{0, 3, 256};
/// Hooks, and invite links, that one step checks for a secret in the clear.
inline constexpr std::size_t secret_step_rows = 32;
/// The pause between two steps of a shard, so that clients are not held up.
inline constexpr std::chrono::milliseconds job_step_pause{50};
/// How often a node looks for new jobs, and for shards to purge.
inline constexpr std::chrono::seconds job_poll{1};
/// Polls are due at multiples of this time, so that an idle node seldom wakes.
inline constexpr std::chrono::milliseconds job_poll_rounding{250};
/// The budget of all tasks of a node's maintenance actor together. Beyond: the
/// work takes longer.
inline constexpr std::size_t maintenance_rows_per_second = 50'000;
inline constexpr std::size_t maintenance_commands_per_second = 500;

// -- purges -------------------------------------------------------------------

/// `--purge-interval`, if the operator does not choose, at least and at most.
inline constexpr std::chrono::days purge_interval_default{1};
inline constexpr std::chrono::seconds purge_interval_min{10};
inline constexpr std::chrono::days purge_interval_max{365};
/// How often a purge checks what it waits for.
inline constexpr std::chrono::milliseconds purge_poll{250};
/// How long a leader keeps its log for a connected follower that lacks a part
/// of it. Beyond: the log is cut, and the follower gets a snapshot.
inline constexpr std::chrono::seconds purge_follower_wait{30};
/// Bytes of the last level's files that one step rewrites, or one file if that
/// is larger. Less if the disk is nearly full.
inline constexpr std::uint64_t purge_step_bytes = 256 * 1024 * 1024;
/// The size of a table file, and so the least that a purge rewrites. With
/// smaller ones, `store_files_max` would keep too little of a store open.
inline constexpr std::uint64_t table_file_bytes = 8 * 1024 * 1024;
/// Spans of erased keys, and of overwritten ones, that a shard remembers for
/// its next purge. Beyond: neighbours are joined, and the purge rewrites more.
inline constexpr std::size_t stale_spans_max = 512;
/// The pause after a purge has failed on a node.
inline constexpr std::chrono::seconds purge_retry{30};
/// How long an operator's purge waits for a shard's leader, and for all nodes.
/// Beyond: the answer names the shard or the node, and the nodes go on.
inline constexpr std::chrono::seconds purge_leader_wait{30};
inline constexpr std::chrono::hours purge_time{1};
/// How long an operator's purge waits for removals of people before it starts.
/// Beyond: it purges the rest, and names the nodes that still sweep.
inline constexpr std::chrono::minutes purge_removal_wait{10};
/// How long a node may fail to check its unfinished uploads. Beyond: the purge
/// names the node.
inline constexpr std::chrono::minutes purge_parts_wait{1};
/// Operators' purges that wait at one node. Beyond: `unavailable`.
inline constexpr std::size_t purge_calls_max = 8;

} // namespace caucus::limits
