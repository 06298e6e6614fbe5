// Purges deleted text from the node's disk. SST files are immutable, so a
// deleted or overwritten row would otherwise remain until a compaction happens
// to process it (docs/reference/storage_format.md, "Purges").
#pragma once

#include "model/ids.hpp"
#include "storage/rocks/log_store.hpp"

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

namespace caucus::storage {

struct rocks_handles;
class shard_table;
class snapshot_store;
class state_store;

/// How far this node has purged a shard's deleted text from disk.
struct purge_state {
  shard_id shard{};
  log_index applied{};
  /// True if the shard has a queued purge job, or this node has yet to rewrite
  /// its SST files.
  bool pending = false;

  bool operator==(const purge_state&) const = default;
};

/// A shard whose SST files on this node must still be rewritten to remove
/// deleted text.
struct purge_task {
  shard_id shard{};
  /// The Raft log must first be compacted up to this index, unless it is 0.
  log_index through{};

  bool operator==(const purge_task&) const = default;
};

/// All functions may block on disk. Any thread may call `states`; only the
/// purge thread may call the other functions.
class purge_store {
public:
  /// All arguments must outlive this object. `table` is shared with the
  /// database's other `*_store` objects.
  purge_store(const rocks_handles& handles, shard_table& table,
              state_store& state, snapshot_store& snapshots);
  ~purge_store();

  /// Returns one item per replica on this node, including dropped replicas
  /// whose rows have not been purged yet.
  [[nodiscard]] std::vector<purge_state> states() const;

  [[nodiscard]] std::vector<purge_task> tasks() const;

  /// Whether the purge can start: the Raft log is compacted far enough, and no
  /// Raft snapshot from before the deletion is being received.
  [[nodiscard]] bool is_ready(const purge_task& task) const;

  /// Starts a purge. `ready` must be a non-empty list of tasks that pass
  /// `is_ready`, in the order of `tasks()`. After a crash or failure, `tasks()`
  /// returns them again.
  io_status begin(const std::vector<purge_task>& ready);

  enum class progress : std::uint8_t {
    working, // call `step` again
    waiting, // blocked by a snapshot, backup or reader: call `step` later
    done,
  };

  /// Rewrites a few files, without blocking reads or writes. Fails if `stop` is
  /// set, or if the disk lacks space for the step.
  io_status step(std::atomic<bool>& stop, progress& out);

  /// Whether the purge only waits for RocksDB to delete the replaced files.
  [[nodiscard]] bool awaits_deletion() const;

  /// Bounds a shard's `stale_list`, which also grows while no purge is due.
  /// Never call this between the steps of a purge.
  io_status merge_stale_list(shard_id shard, std::size_t records_max);

private:
  class run;

  const rocks_handles& handles_;
  shard_table& table_;
  state_store& state_;
  snapshot_store& snapshots_;
  std::unique_ptr<run> run_;
};

} // namespace caucus::storage
