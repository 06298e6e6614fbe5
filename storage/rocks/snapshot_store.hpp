// Copies the tables of a whole shard to a node that needs a replica. One node
// freezes them and reads them in chunks. The other one stages the chunks and
// then installs them (docs/reference/storage_format.md, "Snapshots").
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

/// Rows of a frozen state, in the order of their keys.
struct chunk_rows {
  /// For each row its key, without shard and generation, and its value.
  std::string rows;
  /// The key of the last row. Empty if there is no row.
  std::string last;
  /// True if these are the last rows.
  bool complete = false;
};

/// Thread safe. If the disk fails, reads end the process and writes return an
/// error, as in `state_store`.
class snapshot_store {
public:
  /// The other stores share `table`. It and `handles` must outlive this store.
  snapshot_store(const rocks_handles& handles, shard_table& table)
    : handles_(handles), table_(table) {}

  // -- sending side -----------------------------------------------------------
  // For the node that has the tables.

  /// Returns the state that another replica can get, for raft_peer's
  /// snapshot_source. Freezes the shard at its applied index. If an earlier
  /// frozen state is at `at_least` or above, returns that one, so that a copy
  /// can continue after the offer is repeated. At limits::snapshot_frozen_max
  /// states, it first drops one that was read to its end. If there is none, it
  /// freezes nothing, and `read` will return false. Reads one row and writes
  /// nothing.
  snapshot_meta offer(shard_id shard, log_index at_least, mono_ms now);

  /// The index of the shard's frozen state, if any. Keep the log after that
  /// index: do not compact it while there is such a state.
  [[nodiscard]] std::optional<log_index> held(shard_id shard);

  /// Reads about limits::snapshot_chunk_bytes of rows after the key `after`
  /// (empty: from the start). False if the state is no longer frozen.
  bool read(shard_id shard, log_index index, std::string_view after,
            mono_ms now, chunk_rows& out);

  /// Drops frozen states that nobody has used for limits::snapshot_idle_max, or
  /// that are older than limits::snapshot_age_max.
  void expire(mono_ms now);

  // -- receiving side ---------------------------------------------------------
  // For the node that needs the tables.

  /// Starts to receive the snapshot `meta`, into new tables. Discards what was
  /// received for this shard before.
  void begin(shard_id shard, const snapshot_meta& meta);

  enum class staging { good, malformed, given_up };

  /// Writes the rows of a chunk, without a sync. `given_up`: the snapshot was
  /// discarded in the meantime, for example with its shard.
  io_status stage(shard_id shard, std::string_view rows, staging& how);

  /// Discards the snapshot that was received last, complete or not.
  void give_up(shard_id shard);

  /// Call it when all rows were staged. Then log_write::install may use them.
  /// Returns false if the snapshot was discarded in the meantime.
  bool complete(shard_id shard);

  /// The snapshot that is complete but not installed yet, if any.
  [[nodiscard]] std::optional<snapshot_meta> staged(shard_id shard);

  /// Deletes replaced and discarded tables from disk. Fast if there are none.
  io_status sweep();

  /// Call it at the start. Finds tables that a crash has left unused, so that
  /// `sweep` deletes them.
  io_status find_leftovers();

  /// Counted since the start, for /metrics.
  struct copy_counts {
    std::atomic<std::uint64_t> begun{0};
    std::atomic<std::uint64_t> chunks_read{0};
    std::atomic<std::uint64_t> chunks_staged{0};
  };
  [[nodiscard]] const copy_counts& counts() const noexcept { return counts_; }

private:
  struct frozen;

  std::shared_ptr<frozen> freeze(shard_id shard, mono_ms now);
  bool forget_a_done_one();

  const rocks_handles& handles_;
  shard_table& table_;
  std::mutex mutex_;
  std::map<shard_id, std::shared_ptr<frozen>> frozen_; // guarded by mutex_
  copy_counts counts_;
};

} // namespace caucus::storage
