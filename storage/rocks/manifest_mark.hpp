// Detects that RocksDB's MANIFEST has lost records that were synced.
#pragma once

#include "storage/rocks/log_store.hpp"

#include <filesystem>
#include <memory>

namespace rocksdb {
class DB;
class EventListener;
} // namespace rocksdb

namespace caucus::storage {

/// RocksDB treats a truncated MANIFEST, or a damaged length in its last block,
/// like a torn write. It then silently deletes the newest SST files, whose WAL
/// is already gone. The returned listener therefore records the synced size and
/// checksum of the MANIFEST in `caucus.manifest`, after each flush and
/// ingestion. Like `sync_mark`, that file may be outdated but is never wrong.
[[nodiscard]] std::shared_ptr<rocksdb::EventListener> make_manifest_marker();

/// Updates the mark. Call it after opening the database or replacing its
/// MANIFEST. Does nothing if the files are not on a real disk. Thread safe.
void mark_manifest(rocksdb::DB& db);

/// Fails if the MANIFEST in the RocksDB directory `dir` contradicts the mark.
/// Succeeds if either file is missing. The database may be open.
io_status check_manifest_mark(const std::filesystem::path& dir);

} // namespace caucus::storage
