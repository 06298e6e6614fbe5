// Hashes a shard's rows as of one Raft log index, so that replicas can be
// compared.
#pragma once

#include "model/version.hpp"
#include "storage/rocks/log_store.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace caucus::storage {

/// The values are sent between nodes: never renumber them.
enum class hash_progress : std::uint8_t {
  waiting = 0, // the replica has not applied the `start_hash` command
  working = 1,
  done = 2,
  cancelled = 3,
  last = cancelled,
};

struct shard_hash {
  static constexpr version_number added_in = 5;

  hash_progress progress = hash_progress::waiting;
  log_index index{}; // of the `start_hash` command
  /// The binary's highest cluster version. Binaries that know different fields
  /// compute different hashes.
  version_number encoding = 0;
  std::uint64_t value = 0;
};

/// Keeps at most one hash per shard. Holds RocksDB iterators instead of
/// snapshots, for the same reason as `frozen_store`. Thread safe, but only one
/// thread may call `advance`.
class shard_hashes {
public:
  /// Until this call, `begin` does nothing, as it should in a restore.
  void enable();

  /// Starts to hash the shard's current rows, whose keys are in [begin, end).
  /// `index` is their applied index. Ignores a repeated `id`.
  void begin(const rocks_handles& handles, shard_id shard, std::uint64_t id,
             log_index index, std::string begin, std::string end);

  /// Hashes about limits::scrub_step_bytes. Fails if a row cannot be read.
  io_status advance(const rocks_handles& handles, shard_id shard,
                    std::uint64_t id, shard_hash& out);

  /// Cancels all unfinished hashes, so that RocksDB can delete obsolete files.
  void cancel_all();

  /// Cancels the hashes that have not advanced since the previous call.
  void cancel_idle();

private:
  struct cursor;
  struct slot {
    std::uint64_t id = 0;
    shard_hash hash{};
    std::shared_ptr<cursor> rows{}; // null once it is done or cancelled
    bool is_idle = false;
  };

  std::mutex mutex_;
  std::map<shard_id, slot> slots_;
  bool is_enabled_ = false;
};

} // namespace caucus::storage
