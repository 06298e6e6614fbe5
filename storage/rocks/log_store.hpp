// Stores the Raft logs of all shards.
#pragma once

#include "model/log/log.hpp"

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

struct rocks_handles;
class shard_table;
class sync_mark;

/// The result of a disk operation. An empty `error` means success. Never retry:
/// after a failed write or sync nobody knows what is on disk. The process must
/// end, and recovers by replaying the log.
struct [[nodiscard]] io_status {
  std::string error{};
  /// What is on disk is wrong: the operator must repair or replace the store.
  bool damaged = false;
  [[nodiscard]] bool ok() const noexcept { return error.empty(); }
};

/// Advice for the operator of a node whose data is damaged.
inline constexpr std::string_view damage_advice
  = "In a cluster, move the data directory aside and start the node again: it "
    "joins as a new node and replicates all data from the others. On a single "
    "node, restore a backup, or run 'caucusd --repair' with the same --data to "
    "keep the intact data and list what is lost";

/// The logs of all shards of this node, in one column family. Tests override
/// the virtual functions.
class log_store {
public:
  /// The other stores share `table`. All three must outlive this store.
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
  /// The same for the newest write that `sync` has made durable, or 0 before
  /// its first call. Thread safe, and never blocks.
  [[nodiscard]] std::uint64_t synced_sequence() const;

  /// Creates a replica of a shard on this node, synced. `first` is its first
  /// entry: the configuration, in term 1. If null, the replica is empty and its
  /// leader sends the rest. Fails if the shard exists here. Call it and `drop`
  /// only on the thread that calls `write`: the log writer.
  io_status create(shard_id shard, replica_id replica, const log_entry* first);

  /// Deletes the shard's log and tables, synced. A crash leaves all or nothing.
  /// Call it only while nobody applies entries to the shard.
  io_status drop(shard_id shard);

  /// Reads the state from which a shard starts. Thread safe.
  /// The Raft commands in `out` have empty payloads: use `read` to get them.
  io_status load(shard_id shard, shard_log& out);

  /// Reads entries `from` to `to`, both included, in order. Stops after about
  /// `bytes_max` bytes, but not before the first entry. Thread safe.
  virtual io_status read(shard_id shard, log_index from, log_index to,
                         std::size_t bytes_max, std::vector<log_entry>& out);

private:
  const rocks_handles& handles_;
  shard_table& table_;
  sync_mark& mark_;
};

} // namespace caucus::storage
