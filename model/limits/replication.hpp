// Limits of shards, snapshots and Raft.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- one shard ----------------------------------------------------------------

/// How often a shard looks for idle conversations and users without a session.
inline constexpr auto shard_tick = 1s;
/// Commands in one Raft entry, and their bytes.
inline constexpr std::size_t batch_commands_max = 256;
inline constexpr std::size_t batch_bytes_max = 256 * 1024;
/// Commands that wait for a batch. Beyond: `unavailable`, retry.
inline constexpr std::size_t shard_pending_max = 16 * 1024;
/// Log entries that stay after a snapshot, for followers that were away, and
/// their bytes. A follower that needs older ones gets a whole snapshot.
inline constexpr std::uint64_t log_trailing_entries = 16 * 1024;
inline constexpr std::uint64_t log_trailing_bytes = 64 * 1024 * 1024;
/// The same without followers. A short log makes a single node start faster.
inline constexpr std::uint64_t log_trailing_entries_alone = 1024;
/// How long even more of the log stays for a follower that is catching up.
inline constexpr auto log_keep_time = 10min;
/// A follower whose log has not grown for this long is not catching up.
inline constexpr auto log_keep_patience = 30s;
/// A snapshot is due after this many entries, or after this many bytes.
inline constexpr std::uint64_t snapshot_every_entries = 8192;
inline constexpr std::uint64_t snapshot_every_bytes = 32 * 1024 * 1024;
/// Bytes that one read of the log returns, for recovery and for a follower.
inline constexpr std::size_t log_read_bytes_max = 4 * 1024 * 1024;
inline constexpr std::size_t follower_read_bytes_max = 1024 * 1024;
/// Such reads kept for followers. Beyond: the least recently used one goes.
inline constexpr std::size_t follower_reads_max = 4;
/// They are dropped when no follower has asked for them for this long.
inline constexpr auto follower_reads_idle = 5s;
/// Bytes of applied entries that stay in memory for followers.
inline constexpr std::size_t log_window_bytes_max = 512 * 1024;
/// A replica checks its log at least this often, even if it is idle.
inline constexpr auto replica_tick_max = 5s;
/// Decoded rows that apply keeps. Beyond: the least recently used ones go.
inline constexpr std::size_t apply_conversations_max = 32 * 1024;
inline constexpr std::size_t apply_members_max = 64 * 1024;
/// A new leader tells clients the heads of conversations in this many entries
/// at the end of its log. Beyond this many conversations: everybody resyncs.
inline constexpr std::uint64_t takeover_entries = 128;
inline constexpr std::size_t takeover_heads_max = 1000;
/// It reads on until the entries span this time, because the last leader may
/// have held their frames for a lookup. But it reads at most so many.
inline constexpr auto takeover_time = 1s;
inline constexpr std::uint64_t takeover_entries_max = 4096;

// -- snapshots (docs/reference/storage_format.md) -----------------------------

/// Bytes of rows after which a chunk ends. Its last row may exceed them.
inline constexpr std::size_t snapshot_chunk_bytes = 1024 * 1024;
/// A larger chunk is refused. This leaves room for the largest last row.
inline constexpr std::size_t snapshot_chunk_bytes_max = 4 * 1024 * 1024;
/// Speed at which a node fetches snapshots, so that clients are not held up.
inline constexpr std::size_t snapshot_bytes_per_second = 32 * 1024 * 1024;
/// Frozen states that a node keeps for others. Beyond: others ask again later.
inline constexpr std::size_t snapshot_frozen_max = 8;
/// A frozen state keeps deleted rows on disk, so the node drops it when it has
/// been unread for `snapshot_idle_max` or is older than `snapshot_age_max`.
inline constexpr auto snapshot_idle_max = 30s;
inline constexpr auto snapshot_age_max = std::chrono::minutes{10};
/// Time to answer a request for a chunk, and to give up without a new chunk.
inline constexpr auto snapshot_chunk_timeout = 5s;
inline constexpr auto snapshot_stall_max = 30s;
/// Pause before a chunk is asked for again.
inline constexpr auto snapshot_retry = 500ms;
/// How often a node looks for states to drop and tables to delete.
inline constexpr auto snapshot_tick = 1s;

// -- Raft (docs/internals/raft_engine.md) -------------------------------------

inline constexpr auto raft_heartbeat = 200ms;
/// The engine waits up to twice as long. A dead leader is replaced within 3 s.
inline constexpr auto raft_election = 1000ms;
/// From a closed link to the leader until the election. The other followers
/// must have noticed it by then, or they refuse their votes.
inline constexpr auto raft_early_election = 40ms;
inline constexpr auto raft_tick = 10ms;
/// A leader sends a snapshot again if it hears nothing of it for this long.
inline constexpr auto raft_install_timeout = 2s;
/// A server's timer never fires sooner than this after its last step.
inline constexpr auto raft_timer_min = 5ms;
/// Entries submitted and not committed yet. Beyond: refused.
inline constexpr std::uint64_t raft_uncommitted_max = 64;
/// Entries on their way to one follower. Beyond: they wait for an answer.
inline constexpr unsigned raft_inflight_entries_max = 64;
/// Bytes of entries in one message. Beyond: the rest goes in the next one.
inline constexpr std::size_t raft_message_bytes_max = 1024 * 1024;
/// Entries that a standby may lack when it becomes a voter. Beyond: refused.
inline constexpr std::uint64_t raft_promotion_lag_max = 64;

/// Process starts that a data folder remembers. A rollback may stay undetected
/// if the node starts more often before it meets a node that knows better.
inline constexpr std::size_t disk_runs_max = 64;
/// How often a node stores how far its peers have synced, if that has changed.
inline constexpr auto disk_report_interval = 100ms;

} // namespace caucus::limits
