// Finds and rewrites the SST files of one column family that hold stale rows.
#pragma once

#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/stale_rows.hpp"

#include <span>

namespace rocksdb {
struct ColumnFamilyMetaData;
struct SstFileMetaData;
} // namespace rocksdb

namespace caucus::storage {

/// Visits the LSM levels from level 0 downwards, each in key order. Concurrent
/// compactions only move rows to deeper levels, so no row is missed.
///
/// A file with stale values is rewritten within its level. A file that may have
/// stale keys is merged into the next level, because RocksDB drops a tombstone
/// only when no deeper file covers its key.
class purge_pass {
public:
  /// The rows must have been deleted or overwritten at or before RocksDB's
  /// sequence number `sequence`. All writes up to `sequence` must be flushed,
  /// and no snapshot may be older.
  purge_pass(const rocks_handles& handles, rocksdb::ColumnFamilyHandle* family,
             stale_rows rows, std::uint64_t sequence);

  /// Runs at most one compaction. Fails if the disk lacks space for it.
  io_status step();

  [[nodiscard]] bool is_done() const noexcept { return level_ > last_level_; }
  /// Whether a snapshot or another compaction prevented the last step.
  [[nodiscard]] bool is_blocked() const noexcept { return is_blocked_; }

private:
  using file_tree = rocksdb::ColumnFamilyMetaData;
  /// Files of one level that must be compacted together.
  using file_group = std::span<const rocksdb::SstFileMetaData>;

  io_status visit_level_0(const file_tree& tree);
  io_status visit_deeper_level(const file_tree& tree);
  [[nodiscard]] bool may_have_stale_keys(file_group files) const;
  [[nodiscard]] bool has_stale_values(file_group files) const;
  io_status rewrite(const file_tree& tree, file_group files,
                    std::size_t output_level);
  void advance_past(file_group files);

  const rocks_handles& handles_;
  rocksdb::ColumnFamilyHandle* family_;
  stale_rows rows_;
  std::uint64_t sequence_;
  std::size_t last_level_;
  std::size_t level_ = 0;
  std::string from_; // the key at which to resume in `level_`
  bool is_blocked_ = false;
};

/// Requires twice `bytes` of free space: new files coexist with the old ones,
/// and the WAL needs space too.
[[nodiscard]] io_status check_free_space(rocksdb::DB& db, std::uint64_t bytes);

} // namespace caucus::storage
