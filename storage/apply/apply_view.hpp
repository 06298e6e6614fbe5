// Gives the state machine access to the tables. A command sees what earlier
// commands of the same batch have written.
#pragma once

#include "storage/apply/apply_cache.hpp"
#include "storage/format/keys.hpp"
#include "support/expected.hpp"

#include <cstddef>
#include <functional>
#include <map>
#include <memory_resource>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace caucus::storage {

/// The result of a `row_reader`, which reads a row as of the last completed
/// batch: from RocksDB in production, or from a map in tests.
enum class row_found { yes, no, failed };
using row_reader
  = std::function<row_found(const std::string& key, std::string& value)>;

/// Appends the first `limit` stored keys in [begin, end) to `keys`. Returns
/// false on a read error.
using key_finder
  = std::function<bool(const std::string& begin, const std::string& end,
                       std::size_t limit, std::vector<std::string>& keys)>;

/// The writes of a batch; nullopt deletes the row. They are sorted because
/// RocksDB inserts adjacent keys faster, which cut the cost of sending a
/// message by an eighth.
using row_changes = std::pmr::map<std::string, std::optional<std::string>>;

/// Non-overlapping key ranges, as a map from begin to exclusive end.
using key_ranges = std::map<std::string, std::string, std::less<>>;

/// Buffers the writes of a batch, and caches rows across batches. After a read
/// error or a corrupt row, every row is reported as absent, and the caller must
/// discard the batch (see `status` and `forget`). Not thread safe.
class apply_view {
public:
  using cached_conversation = apply_cache<conversation_row>::entry;
  using cached_member = apply_cache<member_row>::entry;

  /// `cache_percent` scales the apply caches.
  apply_view(row_reader reader, key_finder finder,
             std::size_t cache_percent = 100);

  /// Reads a row; false if it is absent or cannot be read.
  template <class Row>
  bool read(const row_key<Row>& key, Row& row) {
    return read_bytes(key, row) != 0;
  }

  /// Like `read`, but returns the row's size in bytes, or 0 if it is absent.
  template <class Row>
  std::size_t read_bytes(const row_key<Row>& key, Row& row) {
    std::string value;
    if (!get(key, value))
      return 0;
    if (decode(value, row))
      return value.size();
    damaged(key);
    return 0;
  }

  [[nodiscard]] bool exists(const std::string& key);

  template <class Row>
  void put(row_key<Row> key, const Row& row) {
    changes_.insert_or_assign(std::move(key), encode(row));
  }

  void erase(std::string key) {
    changes_.insert_or_assign(std::move(key), std::nullopt);
  }

  /// Deletes one table's rows in [begin, end) with a single range deletion.
  /// Invalidates pointers to cached rows in the range.
  void erase_range(std::string begin, std::string end);

  /// Returns one table's keys in [begin, end), in order, or none after a read
  /// error. Pass a `limit` if the range may be large.
  [[nodiscard]] std::vector<std::string>
  keys_in(const std::string& begin, const std::string& end,
          std::size_t limit = UINT32_MAX);

  /// These functions return a cached row, or null if it is absent or
  /// unreadable. The pointer is valid until the write batch ends. After
  /// changing a row, call `changed`.
  cached_conversation* conversation(const data_keys& keys, const conv_id& conv);
  cached_member* member(const data_keys& keys, const conv_id& conv,
                        const user_id& user);
  void changed(cached_conversation& row) { conversations_.changed(row); }
  void changed(cached_member& row) { members_.changed(row); }
  /// These functions delete a cached row from its table. Do not use `row`
  /// afterwards.
  void erase(cached_conversation& row);
  void erase(cached_member& row);

  /// The shard's deterministic clock, from the cache. After changing it, store
  /// it with `put`.
  log_clock& clock(shard_id shard, const data_keys& keys);

  /// The cached bounds of the shard's event feed. After changing them, store
  /// them with `put`.
  feed_bounds& feed(shard_id shard, const data_keys& keys);

  /// The batch's range deletions and row writes, including changed cached rows.
  /// Write them in that order, then call `done`.
  [[nodiscard]] const key_ranges& erased() const noexcept { return erased_; }
  const row_changes& changes();

  /// Call this after the buffered changes were written to the database.
  void done();

  /// Call this if the buffered changes were discarded. Drops all cached rows.
  void forget();

  /// Returns an error if a read of this batch has failed.
  [[nodiscard]] const expected<void>& status() const noexcept {
    return status_;
  }

private:
  bool get(const std::string& key, std::string& value);
  void damaged(const std::string& key);
  [[nodiscard]] bool is_erased(const std::string& key) const;

  row_reader reader_;
  key_finder finder_;
  /// Keeps the memory of `changes_` for the next batch.
  std::pmr::unsynchronized_pool_resource pool_;
  row_changes changes_{&pool_};
  /// Range deletions. They are written first, so they do not affect `changes_`.
  key_ranges erased_;
  apply_cache<conversation_row> conversations_;
  apply_cache<member_row> members_;
  std::unordered_map<shard_id, log_clock> clocks_;
  std::unordered_map<shard_id, feed_bounds> feeds_;
  expected<void> status_;
};

} // namespace caucus::storage
