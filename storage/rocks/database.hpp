// The node's one RocksDB: all access to the disk. Includes no RocksDB header.
#pragma once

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

/// The version of this program's tables and keys
/// (docs/reference/storage_format.md). It refuses a folder of another version.
/// Release 1.0 has 8: whoever raises it must convert older folders.
inline constexpr std::string_view schema_version = "8";

struct database_options {
  std::filesystem::path dir; // created if missing
  /// Shared by all reads. 0: RocksDB's default.
  std::size_t block_cache_bytes = limits::block_cache_mib << 20;
  /// The size of write buffers and of apply's caches, in percent of their
  /// limits.
  std::size_t cache_percent = 100;
  /// Limit for open table files. A few dozen other files come on top.
  std::size_t open_files_max = 512;
  /// For tests: keeps everything in memory (RocksDB's MemEnv).
  bool in_memory = false;
  /// For backups: the folder must exist, and the store's files stay as they
  /// are.
  bool read_only = false;
};

/// Small values about the node itself. `put` syncs them to disk.
class node_store {
public:
  virtual ~node_store() = default;
  virtual std::optional<std::string> get(std::string_view key) = 0;
  virtual io_status put(std::string_view key, std::string_view value) = 0;
  /// Survives a killed process at once, and a power cut after the next sync.
  virtual io_status put_unsynced(std::string_view key, std::string_view value) {
    return put(key, value);
  }
};

/// Stores the format of the node's cluster. From then on, only a program that
/// fits it opens the folder.
[[nodiscard]] io_status save_format(node_store& facts,
                                    const cluster_format& format);

/// The cluster version of `save_format`. Without one, this program's highest.
[[nodiscard]] version_number load_cluster_version(node_store& facts);

/// Why this program must not use the data folder or backup copy `dir`, such as
/// "was written by a newer Caucus ...". Empty: the versions fit, or the folder
/// is new or too damaged to tell. Changes no file, and needs no lock.
[[nodiscard]] std::string
find_version_problem(const std::filesystem::path& dir);

class database {
public:
  /// Opens or creates the node's database and checks its versions. After
  /// a crash RocksDB replays its own log. Tests pass an `env` that loses writes
  /// or makes them fail. It must outlive the database, and the folder is not
  /// locked then.
  /// An error is a one-line message that names the data directory.
  static expected<std::unique_ptr<database>>
  open(const database_options& options, rocksdb::Env* env = nullptr);

  ~database();
  log_store& log();
  state_store& state();
  state_writer& writer();
  snapshot_store& snapshots();
  purge_store& purges();
  node_store& node();
  /// Bytes that RocksDB has in memory and will write to table files later. They
  /// need disk space that still looks free. Thread safe.
  [[nodiscard]] std::uint64_t unflushed_bytes();
  /// RocksDB's own sizes as Prometheus text lines. May wait for the disk, so do
  /// not call it on a thread that serves clients.
  std::string sizes();
  /// This class's own counters, in the same format. Never waits.
  std::string counters();
  /// Reads all table files, and compares each block with its checksum.
  io_status verify_tables();
  /// For the repair and for tests.
  [[nodiscard]] const rocks_handles& handles() const noexcept;

private:
  struct parts;
  explicit database(std::unique_ptr<parts> opened);

  std::unique_ptr<parts> parts_;
};

} // namespace caucus::storage
