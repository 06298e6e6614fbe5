// Chooses the cached tables, and intercepts RocksDB's writes to evict rows.
#include "storage/rocks/row_cache.hpp"

#include "model/limits/memory.hpp"
#include "storage/format/keys.hpp"

#include <rocksdb/utilities/stackable_db.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <utility>

namespace caucus::storage {

namespace {

/// What one cache entry holds. An owner is the first id in a key.
enum class cache_unit { nothing, row, rows_of_owner, whole_table };

/// Never cache a table from which a compaction filter removes live rows,
/// because compactions do not invalidate the cache.
cache_unit cache_unit_of(std::string_view key) {
  switch (table_of(key).value_or(data_table::shard_state)) {
    case data_table::user:
    case data_table::devices:
    case data_table::conversation:
    case data_table::member:
    case data_table::deleted:
    case data_table::erased_user:
    case data_table::job_queue: return cache_unit::row;
    case data_table::user_conversation:
    case data_table::watcher:
    case data_table::block:
    case data_table::blocker:
    case data_table::reach: return cache_unit::rows_of_owner;
    // Background work polls these tables, which are nearly always empty.
    case data_table::push:
    case data_table::stream:
    case data_table::sweep:
    case data_table::released_file: return cache_unit::whole_table;
    default: return cache_unit::nothing;
  }
}

std::string_view table_prefix_of(std::string_view key) {
  static const auto size
    = data_keys{shard_id{}}.begin_of(data_table::user).size();
  return key.substr(0, size);
}

std::size_t cache_shard_of(std::string_view key) {
  return std::min<std::size_t>(last_small_of(key.substr(0, 2)),
                               limits::raft_group_count - 1);
}

} // namespace

// -- reading ------------------------------------------------------------------

bool row_cache::caches_row(std::string_view key) {
  return cache_unit_of(key) == cache_unit::row;
}

std::string_view row_cache::find_list(std::string_view key) {
  const auto unit = cache_unit_of(key);
  if (unit == cache_unit::whole_table)
    return table_prefix_of(key);
  if (unit != cache_unit::rows_of_owner)
    return {};
  const auto end = key.find('\0', table_prefix_of(key).size());
  return key.substr(0, end == key.npos ? 0 : end + 1);
}

row_cache::lookup row_cache::find(std::string_view key) {
  auto& shard = shards_[cache_shard_of(key)];
  const std::lock_guard lock{shard.mutex};
  const auto found = shard.by_key.find(key);
  if (found == shard.by_key.end())
    return {nullptr, shard.version};
  shard.order.splice(shard.order.begin(), shard.order, found->second);
  return {found->second->value};
}

void row_cache::store(std::string_view key, std::string value,
                      std::uint64_t version) {
  if (value.size() > limits::row_cache_entry_bytes_max)
    return;
  entry fresh{std::string{key},
              std::make_shared<const std::string>(std::move(value))};
  auto& shard = shards_[cache_shard_of(key)];
  const std::lock_guard lock{shard.mutex};
  if (shard.writers > 0 || shard.version != version
      || shard.by_key.contains(key))
    return;
  shard.bytes += fresh.bytes();
  shard.order.push_front(std::move(fresh));
  shard.by_key.emplace(shard.order.front().key, shard.order.begin());
  while (shard.bytes > shard_bytes_max_)
    shard.erase(shard.order.back().key);
}

std::size_t row_cache::entry::bytes() const {
  constexpr std::size_t overhead = 192; // list node, map node, control block
  return key.size() + value->capacity() + overhead;
}

void row_cache::shard_entries::erase(std::string_view key) {
  if (const auto found = by_key.extract(key)) {
    bytes -= found.mapped()->bytes();
    order.erase(found.mapped());
  }
}

// -- invalidation -------------------------------------------------------------

std::unique_lock<std::mutex> row_cache::write_guard::enter(std::size_t shard) {
  std::unique_lock lock{cache_.shards_[shard].mutex};
  if (!std::exchange(has_entered_[shard], true))
    ++cache_.shards_[shard].writers;
  return lock;
}

row_cache::write_guard::~write_guard() {
  for (std::size_t i = 0; i < has_entered_.size(); ++i)
    if (has_entered_[i]) {
      auto& shard = cache_.shards_[i];
      const std::lock_guard lock{shard.mutex};
      --shard.writers;
      ++shard.version;
    }
}

void row_cache::write_guard::evict_row(std::string_view key) {
  const auto cached = caches_row(key) ? key : find_list(key);
  if (cached.empty())
    return;
  const auto shard = cache_shard_of(key);
  const auto lock = enter(shard);
  cache_.shards_[shard].erase(cached);
}

void row_cache::write_guard::evict_range(std::string_view begin,
                                         std::string_view end) {
  const auto unit = cache_unit_of(begin);
  if (table_prefix_of(begin) == table_prefix_of(end)
      && (unit == cache_unit::nothing || unit == cache_unit::whole_table))
    evict_row(begin);
  else // rare, for example when a conversation or a replica is deleted
    evict_shards(cache_shard_of(begin), cache_shard_of(end));
}

void row_cache::write_guard::evict_all() {
  evict_shards(0, has_entered_.size() - 1);
}

void row_cache::write_guard::evict_shards(std::size_t first, std::size_t last) {
  for (auto i = first; i <= last; ++i) {
    const auto lock = enter(i);
    auto& shard = cache_.shards_[i];
    shard.by_key.clear();
    shard.order.clear();
    shard.bytes = 0;
  }
}

namespace {

/// Evicts the rows of a write batch. RocksDB reports an error for operations
/// that have no handler here.
struct batch_evictor final : rocksdb::WriteBatch::Handler {
  batch_evictor(row_cache& cache, std::uint32_t family)
    : guard(cache), cached_family(family) {}

  rocksdb::Status PutCF(std::uint32_t family, const rocksdb::Slice& key,
                        const rocksdb::Slice&) override {
    return DeleteCF(family, key);
  }

  rocksdb::Status DeleteCF(std::uint32_t family,
                           const rocksdb::Slice& key) override {
    if (family == cached_family)
      guard.evict_row(key.ToStringView());
    return {};
  }

  rocksdb::Status DeleteRangeCF(std::uint32_t family,
                                const rocksdb::Slice& begin,
                                const rocksdb::Slice& end) override {
    if (family == cached_family)
      guard.evict_range(begin.ToStringView(), end.ToStringView());
    return {};
  }

  row_cache::write_guard guard;
  std::uint32_t cached_family;
};

/// Does not intercept file ingestion: `bulk_load` evicts the affected shard.
class evicting_db final : public rocksdb::StackableDB {
public:
  evicting_db(rocksdb::DB* db, std::uint32_t family, row_cache& cache)
    : StackableDB(db), family_(family), cache_(cache) {}

  using StackableDB::Delete;
  using StackableDB::DeleteRange;
  using StackableDB::Put;

  rocksdb::Status Write(const rocksdb::WriteOptions& options,
                        rocksdb::WriteBatch* batch) override {
    batch_evictor evictor{cache_, family_};
    if (!batch->Iterate(&evictor).ok())
      evictor.guard.evict_all();
    return db_->Write(options, batch);
  }

  // The base class `DB` implements the next three functions with `Write`.

  rocksdb::Status Put(const rocksdb::WriteOptions& options,
                      rocksdb::ColumnFamilyHandle* family,
                      const rocksdb::Slice& key,
                      const rocksdb::Slice& value) override {
    return DB::Put(options, family, key, value);
  }

  rocksdb::Status Delete(const rocksdb::WriteOptions& options,
                         rocksdb::ColumnFamilyHandle* family,
                         const rocksdb::Slice& key) override {
    return DB::Delete(options, family, key);
  }

  rocksdb::Status DeleteRange(const rocksdb::WriteOptions& options,
                              rocksdb::ColumnFamilyHandle* family,
                              const rocksdb::Slice& begin,
                              const rocksdb::Slice& end) override {
    return DB::DeleteRange(options, family, begin, end);
  }

private:
  std::uint32_t family_;
  row_cache& cache_;
};

} // namespace

rocksdb::DB* evict_on_write(rocksdb::DB* db,
                            rocksdb::ColumnFamilyHandle* family,
                            row_cache& cache) {
  return new evicting_db{db, family->GetID(), cache};
}

} // namespace caucus::storage
