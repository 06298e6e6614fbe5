// Syncs each of RocksDB's write-ahead logs (WAL) before the next one begins.
#pragma once

#include <memory>

namespace rocksdb {
class Env;
}

namespace caucus::storage {

/// When RocksDB starts a new WAL, it records that idle column families need no
/// older WAL, but syncs the older WAL only later. If it writes a MANIFEST in
/// between, the database fails to open after a power loss with "SST file is
/// ahead of WALs".
///
/// Returns a wrapper around `below` that syncs the older WAL first. `below`
/// must outlive the wrapper, and the wrapper must outlive the database.
[[nodiscard]] std::unique_ptr<rocksdb::Env> with_wal_order(rocksdb::Env* below);

} // namespace caucus::storage
