// Rewrites individual SST files without their obsolete row versions. A normal
// compaction drops an old version only when it is merged with the newer one,
// which would mean rewriting the files of every level in between.
#pragma once

#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/stale_rows.hpp"

namespace rocksdb {
struct SstFileMetaData;
class TablePropertiesCollectorFactory;
} // namespace rocksdb

namespace caucus::storage {

/// Reads the rows within `keys` from one file. Returns false only if the file
/// certainly holds no overwritten or deleted value of these rows.
[[nodiscard]] bool needs_rewrite(const rocks_handles& handles,
                                 rocksdb::ColumnFamilyHandle* family,
                                 const rocksdb::SstFileMetaData& file,
                                 const span_set& keys);

/// Marks the files in which no row version hides an older value.
/// `needs_rewrite` can read only the newest version of each row in a file.
[[nodiscard]] std::shared_ptr<rocksdb::TablePropertiesCollectorFactory>
make_hidden_value_detector();

struct file_rewrite {
  rocksdb::ColumnFamilyHandle* family = nullptr;
  std::vector<std::string> files{};
  int output_level = 0;
};

/// Rewrites the files, dropping the overwritten and deleted row versions within
/// `keys`. Blocks. Returns `Aborted` if a RocksDB snapshot or another
/// compaction prevents this, and `InvalidArgument` if a file no longer exists.
[[nodiscard]] rocksdb::Status rewrite_files(const rocks_handles& handles,
                                            const file_rewrite& job,
                                            const span_set& keys);

/// `rewrite_files` requires the column family to use this compaction filter, or
/// one that delegates to it. The filter drops nothing in other compactions.
[[nodiscard]] const rocksdb::CompactionFilter& stale_row_filter();

/// Whether any live RocksDB snapshot is older than this sequence number.
[[nodiscard]] bool has_snapshot_before(rocksdb::DB& db, std::uint64_t sequence);

} // namespace caucus::storage
