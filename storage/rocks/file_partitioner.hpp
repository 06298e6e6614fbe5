// Decides where RocksDB starts a new SST file, so that purging a user's name or
// session does not rewrite files that are full of messages.
#pragma once

#include <memory>

namespace rocksdb {
class SstPartitionerFactory;
}

namespace caucus::storage {

/// For the column family `data`, whose deepest level is `last_level`.
[[nodiscard]] std::shared_ptr<rocksdb::SstPartitionerFactory>
make_file_partitioner(int last_level);

} // namespace caucus::storage
