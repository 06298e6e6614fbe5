// The RocksDB options, handles and row read functions that the `*_store`
// classes share. This file includes no RocksDB header.
#pragma once

#include "storage/format/keys.hpp"
#include "storage/rocks/corruption_record.hpp"
#include "storage/rocks/log_store.hpp"
#include "storage/rocks/row_cache.hpp"
#include "storage/rocks/shard_hashes.hpp"

#include <array>
#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace rocksdb {
class Cache;
class ColumnFamilyHandle;
class CompactionFilter;
class DB;
class Env;
class Snapshot;
class Status;
struct ColumnFamilyOptions;
struct DBOptions;
} // namespace rocksdb

namespace caucus::storage {

class file_guard;

/// Table reads and writes since startup, for /metrics.
struct row_counts {
  std::atomic<std::uint64_t> rows_read{0}; // includes lookup misses
  std::atomic<std::uint64_t> bytes_read{0};
  /// Like `rows_read`, for the reads that `row_cache` has served instead.
  std::atomic<std::uint64_t> cache_hits{0};
  std::atomic<std::uint64_t> rows_written{0}; // includes deletions
  std::atomic<std::uint64_t> bytes_written{0};

  void add_read(std::size_t rows, std::size_t bytes) noexcept {
    rows_read.fetch_add(rows, std::memory_order_relaxed);
    bytes_read.fetch_add(bytes, std::memory_order_relaxed);
  }
};

/// An open RocksDB. Owned by `database`, which outlives the `*_store` objects
/// that use it.
struct rocks_handles {
  rocks_handles() = default;
  ~rocks_handles() { close(); }
  rocks_handles(const rocks_handles&) = delete;
  rocks_handles& operator=(const rocks_handles&) = delete;

  /// Does nothing if the database is not open.
  void close();

  rocksdb::DB* db = nullptr;
  rocksdb::ColumnFamilyHandle* raft = nullptr;
  rocksdb::ColumnFamilyHandle* data = nullptr;
  rocksdb::ColumnFamilyHandle* node = nullptr;
  /// True with RocksDB's MemEnv, which neither supports nor needs syncing.
  bool in_memory = false;
  mutable row_counts counts;
  /// Serves `read_value` and `scan_rows`. Writes through `db` invalidate it.
  mutable row_cache cached_rows;
  /// The result of every read passes through `corruption.check`.
  mutable corruption_record corruption;
  mutable shard_hashes hashes;
  /// Null unless the database is writable and on a real disk.
  file_guard* guard = nullptr;
};

/// Options of the column families `raft`, `data` and `node`.
using family_options = std::array<rocksdb::ColumnFamilyOptions, 3>;

/// `filter` is the compaction filter for the `data` column family. The caller
/// owns it, and it must outlive the database. `cache_percent` scales the write
/// buffers.
[[nodiscard]] family_options
rocks_family_options(const std::shared_ptr<rocksdb::Cache>& cache,
                     const rocksdb::CompactionFilter* filter,
                     std::size_t cache_percent);

/// `open_files` limits the number of open SST files.
[[nodiscard]] rocksdb::DBOptions rocks_db_options(rocksdb::Env* env,
                                                  std::size_t open_files);

/// Opens the RocksDB in `dir` and sets `handles`.
rocksdb::Status open_rocks(const rocksdb::DBOptions& options,
                           const std::string& dir,
                           const family_options& families,
                           rocks_handles& handles, bool read_only = false);

[[nodiscard]] io_status status_of(const rocksdb::Status& status);

/// Like `status_of`, for a read. A missing file and an unreadable sector also
/// count as corruption.
[[nodiscard]] io_status read_status_of(const rocksdb::Status& status);

/// Writes one line with advice for the operator to stderr, and aborts. Used by
/// reads that cannot return an error. A corrupt row must not be treated as
/// missing, or clients would silently get incomplete history.
[[noreturn]] void fatal(std::string_view problem) noexcept;

/// Records a failed read. Then unwinds to `try_reads` if this thread is in it,
/// and otherwise calls `fatal`.
[[noreturn]] void fail_read(const rocks_handles& handles,
                            const io_error& error);

/// Calls `reads`, in which a failed read ends the call instead of the process.
/// `reads` must be exception safe.
io_status try_reads(const std::function<void()>& reads);

// -- rows of any column family ------------------------------------------------

io_status read_value(const rocks_handles& handles,
                     rocksdb::ColumnFamilyHandle* family,
                     const std::string& key, std::optional<std::string>& value);

/// Reads a row, if it exists.
template <class Row>
io_status read_row(const rocks_handles& handles,
                   rocksdb::ColumnFamilyHandle* family, const std::string& key,
                   std::optional<Row>& row) {
  std::optional<std::string> value;
  auto status = read_value(handles, family, key, value);
  if (value && !decode(*value, row.emplace()))
    return handles.corruption.check(
      unexpected{io_error{"a row is damaged", true}});
  return status;
}

using row_visitor
  = std::function<bool(std::string_view key, std::string_view value)>;

struct visit_options {
  const rocksdb::Snapshot* as_of = nullptr; // null reads the current state
  bool fill_cache = true;                   // set to false for one-off scans
};

/// Calls `visit` for the rows in [begin, end), in order, until it returns
/// false.
io_status visit_rows(const rocks_handles& handles,
                     rocksdb::ColumnFamilyHandle* family,
                     const std::string& begin, const std::string& end,
                     const row_visitor& visit, visit_options options = {});

/// Whether [begin, end) has any rows. Also true after a read error.
[[nodiscard]] bool may_have_rows(const rocks_handles& handles,
                                 rocksdb::ColumnFamilyHandle* family,
                                 const std::string& begin,
                                 const std::string& end);

// -- reading a shard's tables ------------------------------------------------
// These functions call `fail_read` if a row cannot be read.

template <class Row>
void decode_or_end(const rocks_handles& handles, std::string_view value,
                   Row& row) {
  if (!decode(value, row))
    fail_read(handles, {"a database row is damaged", true});
}

/// For offline tools, which have no running node to mark as corrupt.
template <class Row>
void decode_or_end(std::string_view value, Row& row) {
  if (!decode(value, row))
    fatal("a database row is damaged");
}

template <class Row>
std::optional<Row> find_row(const rocks_handles& handles,
                            const row_key<Row>& key) {
  std::optional<Row> row;
  if (const auto status = read_row(handles, handles.data, key, row); !status)
    fail_read(handles, status.error());
  return row;
}

/// Like `visit_rows` on the `data` column family, but with `fail_read`.
void scan_rows(const rocks_handles& handles, const std::string& begin,
               const std::string& end, const row_visitor& visit,
               const rocksdb::Snapshot* as_of = nullptr);

/// The result's applied index is 0 if the node has no data for the shard.
[[nodiscard]] shard_state read_shard_state(const rocks_handles& handles,
                                           shard_id shard,
                                           const rocksdb::Snapshot* as_of);

/// Reads up to `limit` rows whose keys start with `prefix`, which must be valid
/// for `end_of`. If `after` is not empty, starts after the key `prefix +
/// after`. `take(key_suffix, row)` returns the result item, or nullopt to skip
/// the row.
template <class Row, class Take>
auto read_page(const rocks_handles& handles, const std::string& prefix,
               std::string_view after, std::size_t limit, Take take) {
  std::vector<
    typename std::invoke_result_t<Take, std::string, Row&>::value_type>
    items;
  auto begin = prefix;
  if (!after.empty())
    begin.append(after).push_back('\0'); // the first key after `after`
  if (limit > 0)
    scan_rows(handles, begin, end_of(prefix),
              [&](std::string_view key, std::string_view value) {
                Row row;
                decode_or_end(handles, value, row);
                if (auto item = take(std::string{rest_of(key, prefix)}, row))
                  items.push_back(std::move(*item));
                return items.size() < limit;
              });
  return items;
}

} // namespace caucus::storage
