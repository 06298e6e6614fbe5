// Transfers Raft snapshots. The sender freezes a shard's tables with a RocksDB
// snapshot and reads them in chunks. The receiver stages the chunks and then
// installs them (docs/reference/storage_format.md, "Snapshots").
#pragma once

#include "model/log/log.hpp"
#include "model/time.hpp"
#include "storage/rocks/log_store.hpp"

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::storage {

struct rocks_handles;
class shard_table;

/// One chunk of a snapshot's rows, in key order.
struct chunk_rows {
  /// The encoded key-value pairs. Keys omit the shard and generation prefix.
  std::string rows;
  /// The key of the last row. Empty if there is no row.
  std::string last;
  /// True if these are the last rows.
  bool complete = false;
};

/// Thread safe, but only one thread may receive snapshots. On a disk error,
/// `offer` aborts the process and writes return an error.
class snapshot_store {
public:
  /// Both arguments must outlive this object. `table` is shared with the
  /// database's other `*_store` objects.
  snapshot_store(const rocks_handles& handles, shard_table& table)
    : handles_(handles), table_(table) {}

  // -- sending a snapshot -----------------------------------------------------

  /// Takes a snapshot of the shard at its applied index, for raft_peer's
  /// snapshot_source. Reuses an existing snapshot whose index is `at_least` or
  /// higher, so that a repeated offer does not restart a transfer.
  ///
  /// If limits::snapshot_frozen_max snapshots exist, evicts one that has been
  /// read to the end. If none has, the new snapshot is not kept, and `read`
  /// will return false. Reads one row and writes nothing.
  snapshot_meta offer(shard_id shard, log_index at_least, mono_ms now);

  /// Returns the index of the shard's outgoing snapshot, if any. While the
  /// snapshot exists, do not compact the Raft log beyond that index.
  [[nodiscard]] std::optional<log_index> held(shard_id shard);

  /// Reads about limits::snapshot_chunk_bytes of rows after the key `after`, or
  /// from the start if it is empty. Returns false if the snapshot was released
  /// or cannot be read.
  bool read(shard_id shard, log_index index, std::string_view after,
            mono_ms now, chunk_rows& out);

  /// Releases snapshots that have been unused for limits::snapshot_idle_max, or
  /// that are older than limits::snapshot_age_max and are not being read.
  void expire(mono_ms now);

  // -- receiving a snapshot ---------------------------------------------------

  /// Starts to receive the snapshot `meta`, into new tables. Discards what was
  /// received for this shard before.
  void begin(shard_id shard, const snapshot_meta& meta);

  enum class staging { good, malformed, given_up };

  /// Buffers a chunk's rows, and writes the buffer when it is full. Sets `how`
  /// to `given_up` if the snapshot has been discarded, for example because its
  /// replica was dropped.
  io_status stage(shard_id shard, std::string_view rows, staging& how);

  /// Discards the snapshot that was received last, complete or not.
  void give_up(shard_id shard);

  /// Call this after the last chunk. Writes the remaining rows, so that
  /// log_write::install may use them. Does nothing if the snapshot was
  /// discarded in the meantime; see `staged`.
  io_status complete(shard_id shard);

  /// The snapshot that is complete but not installed yet, if any.
  [[nodiscard]] std::optional<snapshot_meta> staged(shard_id shard);

  /// Deletes replaced and discarded tables from disk. Fast if there are none.
  io_status sweep();

  /// Call this at startup. Finds tables that a crash has orphaned, so that
  /// `sweep` deletes them.
  io_status find_leftovers();

  /// Snapshot transfer counters since startup, for /metrics.
  struct copy_counts {
    std::atomic<std::uint64_t> begun{0};
    std::atomic<std::uint64_t> chunks_read{0};
    std::atomic<std::uint64_t> chunks_staged{0};
  };
  [[nodiscard]] const copy_counts& counts() const noexcept { return counts_; }

private:
  struct frozen;

  std::shared_ptr<frozen> freeze(shard_id shard, mono_ms now);
  bool evict_finished();
  io_status write_buffered(shard_id shard);

  const rocks_handles& handles_;
  shard_table& table_;
  std::mutex mutex_;
  std::map<shard_id, std::shared_ptr<frozen>> frozen_; // guarded by mutex_
  copy_counts counts_;
};

} // namespace caucus::storage
