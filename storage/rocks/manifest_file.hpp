// Controls when RocksDB replaces its MANIFEST. That file logs the first and
// last key of each SST file, including deleted files, and some keys hold names.
#pragma once

#include "storage/rocks/rocks_handles.hpp"

namespace caucus::storage {

/// If RocksDB fails to start a new MANIFEST, for example on a full disk, it can
/// delete the old one, without which the database does not open. Returns a
/// wrapper around `below` that never deletes the MANIFEST that CURRENT names.
/// `below` must outlive the wrapper, and the wrapper must outlive the database.
[[nodiscard]] std::unique_ptr<rocksdb::Env>
with_manifest_protection(rocksdb::Env* below);

/// The value of `max_manifest_file_size` for the database in `dir`.
[[nodiscard]] std::uint64_t manifest_bytes_max(rocksdb::Env& env,
                                               const std::string& dir);

/// Makes RocksDB start a new MANIFEST, which lists only live files. Blocks, and
/// writes about twice `manifest_bytes_max`.
[[nodiscard]] rocksdb::Status replace_manifest(rocksdb::DB& db);

} // namespace caucus::storage
