// Caches the encoded rows that nearly every client command reads. The state
// machine also has an `apply_cache` of decoded rows.
#pragma once

#include "model/limits.hpp"
#include "support/bytes.hpp"

#include <array>
#include <list>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

namespace rocksdb {
class ColumnFamilyHandle;
class DB;
} // namespace rocksdb

namespace caucus::storage {

/// An LRU cache in front of the column family `data`. An entry holds one row,
/// the absence of a row, or a short list of rows with a common key prefix.
///
/// A hit returns exactly what RocksDB would return at that moment: a write
/// evicts its entries before it starts, and the result of a read that overlaps
/// such a write is not stored. Thread safe, with one lock per shard.
class row_cache {
public:
  /// Whether the row with this key has its own cache entry.
  [[nodiscard]] static bool caches_row(std::string_view key);
  /// Returns the key prefix of the cached list that contains `key`, or an empty
  /// string if lists of this table are not cached.
  [[nodiscard]] static std::string_view find_list(std::string_view key);

  /// Call this before the first read. The default capacity is 0.
  void set_capacity(std::size_t bytes) {
    shard_bytes_max_ = bytes / shards_.size();
  }

  struct lookup {
    shared_bytes value;        // null on a miss
    std::uint64_t version = 0; // pass it to `store`
  };
  [[nodiscard]] lookup find(std::string_view key);
  /// Stores what RocksDB has returned after a miss.
  void store(std::string_view key, std::string value, std::uint64_t version);

  /// Evicts the entries that one write changes. The guard must exist from
  /// before the write starts until the write has finished.
  class write_guard {
  public:
    explicit write_guard(row_cache& cache) : cache_(cache) {}
    write_guard(const write_guard&) = delete;
    write_guard& operator=(const write_guard&) = delete;
    ~write_guard();

    void evict_row(std::string_view key);
    void evict_range(std::string_view begin, std::string_view end);
    void evict_all();

  private:
    void evict_shards(std::size_t first, std::size_t last);
    std::unique_lock<std::mutex> enter(std::size_t shard);

    row_cache& cache_;
    std::array<bool, limits::raft_group_count> has_entered_{};
  };

private:
  struct entry {
    std::string key;
    shared_bytes value;

    [[nodiscard]] std::size_t bytes() const;
  };

  struct shard_entries {
    std::mutex mutex;
    std::list<entry> order; // most recently used first
    std::unordered_map<std::string_view, std::list<entry>::iterator> by_key;
    std::size_t bytes = 0;
    std::size_t writers = 0;   // writes in flight
    std::uint64_t version = 0; // counts the finished writes

    void erase(std::string_view key);
  };

  std::array<shard_entries, limits::raft_group_count> shards_;
  std::size_t shard_bytes_max_ = 0;
};

/// Wraps `db`, so that every write to `family` evicts the changed rows from
/// `cache`. The wrapper owns `db`, and the caller owns the wrapper.
[[nodiscard]] rocksdb::DB* evict_on_write(rocksdb::DB* db,
                                          rocksdb::ColumnFamilyHandle* family,
                                          row_cache& cache);

} // namespace caucus::storage
