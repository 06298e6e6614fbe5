// A shard's Raft log: the types that replication and storage share.
#pragma once

#include "model/conversations/message.hpp"
#include "model/ids.hpp"

namespace caucus {

/// What an entry is for. Numbers are on disk: never renumber.
enum class entry_kind : std::uint8_t {
  /// A batch of commands (`model/log/command.hpp`).
  command = 1,
  /// Empty: a new leader's first entry, or a marker for linearizable reads.
  barrier = 2,
  /// An encoded configuration: who votes.
  change = 3,
  first = command,
  last = change,
};

/// One entry of a shard's log.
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

/// What a Raft server must not forget: its term and its vote (0: none).
struct hard_state {
  log_term term{};
  replica_id voted_for{};

  bool operator==(const hard_state&) const = default;
};

/// The state up to `index` is in the data tables; older entries may be gone.
struct snapshot_meta {
  log_index index{};
  log_term term{};
  /// The encoded configuration in force at `index`, and the index of its entry.
  std::string configuration{};
  log_index configuration_index{};

  bool operator==(const snapshot_meta&) const = default;
};

/// What one shard writes to disk in one step. The order is truncate, append,
/// then the rest; the last three fields say when they come.
struct log_write {
  shard_id shard{};
  std::optional<hard_state> state{};
  /// Deletes the entries from here on, before the append.
  std::optional<log_index> truncate_from{};
  std::vector<log_entry> entries{};
  std::optional<snapshot_meta> snapshot{};
  /// Entries up to here, inclusive, may be deleted.
  std::optional<log_index> compact_to{};
  /// First of all: deletes everything of the shard, also its tables. Only
  /// allowed while the applier has no work for the shard.
  bool drop = false;
  /// Before the rest: creates an empty replica. The shard must have none yet.
  std::optional<replica_id> create{};
  /// Last of all: the staged tables of this snapshot replace the old ones. It
  /// becomes `snapshot`, and the log is then empty.
  std::optional<snapshot_meta> install{};
};

/// What a shard finds on disk when it starts.
struct shard_log {
  replica_id replica{}; // 0: this shard was never started on this node
  hard_state state{};
  std::optional<snapshot_meta> snapshot{};
  /// Rising and contiguous; payloads are loaded for `change` entries only,
  /// others have an empty (not null) payload.
  std::vector<log_entry> entries{};
  log_index applied{};
};

} // namespace caucus
