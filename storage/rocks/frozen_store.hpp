// The tables of all shards of a node at one moment, for a backup.
#pragma once

#include "model/log/log.hpp"
#include "storage/rocks/snapshot_store.hpp"

#include <memory>
#include <string>
#include <vector>

namespace rocksdb {
class ManagedSnapshot;
} // namespace rocksdb

namespace caucus::storage {

class database;

/// Asks for a shard's rows, or for its applied log entries.
struct frozen_query {
  shard_id shard{};
  log_index log_from{}; // 0: rows
  std::string begin{};  // keys as in `chunk_rows`
  std::string end{};    // excluded; empty: all the rest
};

/// Has about limits::backup_page_bytes at most.
struct frozen_page {
  snapshot_meta state{};
  chunk_rows rows{};
  std::vector<log_entry> entries{}; // empty: the log was cut there
};

/// Writes go on while it exists, but a purge waits. `db` must outlive it.
class frozen_store {
public:
  explicit frozen_store(database& db);
  ~frozen_store();

  /// 0: the node has no tables of this shard.
  [[nodiscard]] log_index applied(shard_id shard) const;

  io_status read(const frozen_query& query, frozen_page& page) const;

private:
  database& db_;
  std::unique_ptr<rocksdb::ManagedSnapshot> as_of_;
};

} // namespace caucus::storage
