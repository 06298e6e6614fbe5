// Controls when RocksDB replaces its MANIFEST. That file logs the first and
// last key of each SST file, including deleted files, and some keys hold names.
#pragma once

#include "storage/rocks/rocks_handles.hpp"

namespace caucus::storage {

/// The value of `max_manifest_file_size` for the database in `dir`.
[[nodiscard]] std::uint64_t manifest_bytes_max(rocksdb::Env& env,
                                               const std::string& dir);

/// Makes RocksDB start a new MANIFEST, which lists only live files. Blocks, and
/// writes about twice `manifest_bytes_max`.
[[nodiscard]] rocksdb::Status replace_manifest(rocksdb::DB& db);

} // namespace caucus::storage
