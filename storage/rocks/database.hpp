// The node's single RocksDB instance. This file includes no RocksDB header.
#pragma once

#include "model/cluster/scrub_state.hpp"
#include "model/limits/memory.hpp"
#include "model/time.hpp"
#include "model/version.hpp"
#include "storage/rocks/log_store.hpp"
#include "storage/rocks/purge_store.hpp"
#include "storage/rocks/snapshot_store.hpp"
#include "storage/rocks/state_store.hpp"
#include "storage/rocks/state_writer.hpp"
#include "support/expected.hpp"

#include <cstddef>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace rocksdb {
class Env;
} // namespace rocksdb

namespace caucus::storage {

/// The version of the table and key layout (docs/reference/storage_format.md).
/// A data directory with another version is rejected. Release 1.0 uses 8;
/// raising it requires a migration for older data directories.
inline constexpr std::string_view schema_version = "8";

struct database_options {
  std::filesystem::path dir; // created if missing
  /// The block cache, shared by all reads. 0 selects RocksDB's default.
  std::size_t block_cache_bytes = limits::block_cache_mib << 20;
  /// Scales the write buffers and all caches of rows, in percent of
  /// their limits. Write buffers only shrink.
  std::size_t cache_percent = 100;
  /// The limit for open SST files. RocksDB opens a few dozen other files too.
  std::size_t open_files_max = 512;
  /// Concurrent flushes and compactions. One of them is for flushes.
  std::size_t background_jobs = 2;
  /// For tests: keeps everything in memory (RocksDB's MemEnv).
  bool in_memory = false;
  /// For reading backups. The directory must exist, and the database's files
  /// are not modified.
  bool read_only = false;
  /// The number of threads that apply Raft log entries (see `worker_of`).
  std::size_t appliers = 1;
};

/// A key-value store for the node's own metadata. `put` syncs to disk.
class node_store {
public:
  virtual ~node_store() = default;
  virtual std::optional<std::string> get(std::string_view key) = 0;
  virtual io_status put(std::string_view key, std::string_view value) = 0;
  /// The write survives a process crash immediately, but a power loss only
  /// after the next sync.
  virtual io_status put_unsynced(std::string_view key, std::string_view value) {
    return put(key, value);
  }
};

/// Persists the cluster version and shard count. Afterwards, only a compatible
/// binary can open the data directory.
[[nodiscard]] io_status save_format(node_store& facts,
                                    const cluster_format& format);

/// Returns the cluster version stored by `save_format`, or the highest version
/// that this binary supports if none is stored.
[[nodiscard]] version_number load_cluster_version(node_store& facts);

/// Returns an empty state if none is stored.
[[nodiscard]] scrub_state load_scrub_state(node_store& facts);

/// Fails if this binary cannot use the data directory or backup `dir`, with a
/// phrase such as "was written by a newer Caucus ...". Succeeds if `dir` is new
/// or too corrupt to check. Modifies no file and needs no lock.
expected<void> check_data_version(const std::filesystem::path& dir);

class database {
public:
  /// Opens or creates the node's database and checks its versions. After a
  /// crash, RocksDB replays its WAL. An error is a one-line message that names
  /// the data directory.
  ///
  /// Tests pass an `env` that injects lost or failed writes. It must outlive
  /// the database, and it disables the data directory lock.
  static expected<std::unique_ptr<database>>
  open(const database_options& options, rocksdb::Env* env = nullptr);

  ~database();
  log_store& log();
  state_store& state();
  state_writer& writer();
  snapshot_store& snapshots();
  purge_store& purges();
  node_store& node();
  /// The size of the memtables. Flushing them will use disk space that still
  /// appears to be free. Thread safe.
  [[nodiscard]] std::uint64_t unflushed_bytes();
  /// RocksDB's own sizes as Prometheus text lines. May wait for the disk, so do
  /// not call it on a thread that serves clients.
  std::string sizes();
  /// Row and snapshot counters as Prometheus text lines. Never blocks.
  std::string counters();
  /// Verifies all SST files and the MANIFEST, as a scrub does.
  io_status verify_tables();
  /// For the scrub, the repair tool and tests.
  [[nodiscard]] const rocks_handles& handles() const noexcept;

private:
  struct parts;
  explicit database(std::unique_ptr<parts> opened);

  std::unique_ptr<parts> parts_;
};

} // namespace caucus::storage
