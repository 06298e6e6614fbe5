// Syncs each of RocksDB's write-ahead logs (WAL) before the next one begins.
#pragma once

#include <memory>

namespace rocksdb {
class Env;
}

namespace caucus::storage {

/// When RocksDB begins a WAL, it notes that idle column families need no older
/// one, but syncs the older one only later. If it wrote a MANIFEST in between,
/// the store would not open after a power cut: "SST file is ahead of WALs".
///
/// Returns `below`, with that sync. `below` must outlive the result, and the
/// result the store.
[[nodiscard]] std::unique_ptr<rocksdb::Env> with_wal_order(rocksdb::Env* below);

} // namespace caucus::storage
