// Stores the Raft logs of all shards.
#pragma once

#include "model/log/log.hpp"
#include "support/expected.hpp"

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

struct rocks_handles;
class shard_table;
class sync_mark;

/// Why a disk operation failed.
struct io_error {
  std::string message{};
  /// The data is corrupt: the operator must repair or replace the database.
  bool damaged = false;
};

/// The result of a disk operation. Never retry: after a failed write or sync,
/// the state on disk is unknown. The process must exit, and recovers by
/// replaying the log.
using io_status = expected<void, io_error>;

/// For callers that treat corrupt data like any other error.
inline expected<void> drop_damage_flag(const io_status& status) {
  if (!status)
    return unexpected{status.error().message};
  return {};
}

/// Advice for the operator of a node whose data is damaged.
inline constexpr std::string_view damage_advice
  = "Keep this data directory. In a cluster, follow the steps of 'caucus admin "
    "status' on another node; if no node can run, pass all data directories to "
    "'caucus admin recover'. On a single node, run 'caucusd --repair' with the "
    "same --data, which loses nothing without asking";

/// The Raft logs of all shards on this node, in one column family. Tests
/// override the virtual functions.
class log_store {
public:
  /// All arguments must outlive this object. `table` is shared with the
  /// database's other `*_store` objects.
  log_store(const rocks_handles& handles, shard_table& table, sync_mark& mark)
    : handles_(handles), table_(table), mark_(mark) {}
  virtual ~log_store() = default;

  /// Writes everything in one atomic batch, without a sync. Only one thread may
  /// write at a time: the log writer.
  virtual io_status write(std::span<const log_write> writes);

  /// Makes everything that any thread has written so far durable. Does not
  /// block unsynced writes in the meantime (RocksDB's SyncWAL).
  virtual io_status sync();

  /// RocksDB's sequence number of the newest write. Thread safe.
  [[nodiscard]] std::uint64_t last_sequence() const;
  /// The sequence number of the newest write that `sync` has made durable, or 0
  /// before the first sync. Thread safe, and never blocks.
  [[nodiscard]] std::uint64_t synced_sequence() const;

  /// Creates a shard replica on this node, and syncs. `first` is the initial
  /// configuration entry, in term 1. If it is null, the replica starts empty
  /// and is filled by its leader. Fails if the node already has this shard.
  /// Call `create` and `drop` only on the log writer thread.
  io_status create(shard_id shard, replica_id replica, const log_entry* first);

  /// Atomically deletes the shard's Raft log and tables, and syncs. Do not call
  /// this while entries are being applied to the shard.
  io_status drop(shard_id shard);

  /// Reads the state from which a shard starts. Thread safe.
  /// The Raft commands in `out` have empty payloads: use `read` to get them.
  io_status load(shard_id shard, shard_log& out);

  /// Reads the Raft log entries `from` to `to`, inclusive, in order. Stops at
  /// about `bytes_max` bytes, but always includes the first entry. Thread safe.
  virtual io_status read(shard_id shard, log_index from, log_index to,
                         std::size_t bytes_max, std::vector<log_entry>& out);

private:
  const rocks_handles& handles_;
  shard_table& table_;
  sync_mark& mark_;
};

} // namespace caucus::storage
