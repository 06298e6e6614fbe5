// A shard's Raft log: the types that replication and storage share.
#pragma once

#include "model/conversations/message.hpp"
#include "model/ids.hpp"

namespace caucus {

/// The type of a Raft log entry. The values are stored on disk, so never
/// renumber them.
enum class entry_kind : std::uint8_t {
  /// A batch of commands (`model/log/command.hpp`).
  command = 1,
  /// A no-op: a new leader's first entry, or a marker for linearizable reads.
  barrier = 2,
  /// A Raft membership change, with the encoded configuration.
  change = 3,
  first = command,
  last = change,
};

/// An entry in a shard's Raft log.
struct log_entry {
  log_index index{};
  log_term term{};
  entry_kind kind = entry_kind::command;
  shared_bytes payload{}; // never null
};

[[nodiscard]] inline log_entry make_barrier(log_index index, log_term term) {
  return {index, term, entry_kind::barrier,
          std::make_shared<const std::string>()};
}

/// Raft's persistent state: the current term and vote (0 if none).
struct hard_state {
  log_term term{};
  replica_id voted_for{};

  bool operator==(const hard_state&) const = default;
};

/// Describes a Raft snapshot. The database contains the state up to `index`, so
/// older Raft log entries may have been deleted.
struct snapshot_meta {
  log_index index{};
  log_term term{};
  /// The encoded Raft membership in force at `index`, and the index of the log
  /// entry that set it.
  std::string configuration{};
  log_index configuration_index{};

  bool operator==(const snapshot_meta&) const = default;
};

/// One batch of disk writes for a shard. The order is truncate, append, then
/// the other fields, except as noted for `drop`, `create` and `install`.
struct log_write {
  shard_id shard{};
  std::optional<hard_state> state{};
  /// Deletes the Raft log entries from this index onwards, before `entries` are
  /// appended.
  std::optional<log_index> truncate_from{};
  std::vector<log_entry> entries{};
  std::optional<snapshot_meta> snapshot{};
  /// Raft log entries up to and including this index may be deleted.
  std::optional<log_index> compact_to{};
  /// Deletes all of the shard's data, including its tables, before the rest of
  /// this batch is written. Allowed only while none of the shard's Raft log
  /// entries are waiting to be applied.
  bool drop = false;
  /// Runs before the other writes: creates an empty replica, which must not
  /// already exist.
  std::optional<replica_id> create{};
  /// Installs this downloaded snapshot after the rest of the batch is written:
  /// it replaces the shard's tables, becomes the current snapshot, and empties
  /// the Raft log.
  std::optional<snapshot_meta> install{};
};

/// A shard's Raft state, as loaded from disk at start-up.
struct shard_log {
  replica_id replica{}; // 0: this shard was never started on this node
  hard_state state{};
  std::optional<snapshot_meta> snapshot{};
  /// The Raft log entries, contiguous and in index order. Payloads are loaded
  /// only for membership changes; all other payloads are empty, but not null.
  std::vector<log_entry> entries{};
  log_index applied{};
  std::uint64_t payload_bytes = 0; // the size of all payloads on disk
};

} // namespace caucus
