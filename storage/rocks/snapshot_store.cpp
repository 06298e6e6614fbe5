// Transfers a shard's tables between nodes. The sender reads from a RocksDB
// snapshot. The receiver writes under a new key prefix (generation), which
// stays invisible until log_write::install makes it current.
#include "storage/rocks/snapshot_store.hpp"

#include "model/limits.hpp"
#include "storage/rocks/bulk_load.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/shard_table.hpp"
#include "storage/rocks/stale_list.hpp"
#include "support/bytes.hpp"

#include <rocksdb/db.h>
#include <rocksdb/snapshot.h>
#include <rocksdb/write_batch.h>

#include <utility>

namespace caucus::storage {

// -- sending a snapshot -------------------------------------------------------

struct snapshot_store::frozen {
  explicit frozen(rocksdb::DB* db) : as_of(db) {}

  rocksdb::ManagedSnapshot as_of;
  data_generation generation;
  snapshot_meta meta;
  mono_ms since = 0;
  mono_ms used = 0; // last offered or read
  mono_ms read = 0;
  std::atomic<bool> done = false; // a follower has read the last chunk
};

std::shared_ptr<snapshot_store::frozen> snapshot_store::freeze(shard_id shard,
                                                               mono_ms now) {
  auto made = std::make_shared<frozen>(handles_.db);
  const auto state = read_shard_state(handles_, shard, made->as_of.snapshot());
  made->generation = state.generation;
  made->meta = state.as_snapshot();
  made->since = made->used = now;
  return made;
}

snapshot_meta snapshot_store::offer(shard_id shard, log_index at_least,
                                    mono_ms now) {
  expire(now);
  std::lock_guard lock{mutex_};
  const auto known = frozen_.find(shard);
  if (known != frozen_.end() && known->second->meta.index >= at_least) {
    known->second->used = now;
    return known->second->meta;
  }
  auto made = freeze(shard, now);
  if (known != frozen_.end())
    known->second = made;
  else if (frozen_.size() < limits::snapshot_frozen_max || evict_finished())
    frozen_.emplace(shard, made);
  return made->meta;
}

/// Evicts the least recently used snapshot that has been fully read. Such
/// snapshots are kept only for late readers, and must not block new transfers.
bool snapshot_store::evict_finished() {
  auto oldest = frozen_.end();
  for (auto one = frozen_.begin(); one != frozen_.end(); ++one)
    if (one->second->done
        && (oldest == frozen_.end()
            || one->second->used < oldest->second->used))
      oldest = one;
  if (oldest == frozen_.end())
    return false;
  frozen_.erase(oldest);
  return true;
}

std::optional<log_index> snapshot_store::held(shard_id shard) {
  std::lock_guard lock{mutex_};
  const auto known = frozen_.find(shard);
  if (known == frozen_.end())
    return std::nullopt;
  return known->second->meta.index;
}

bool snapshot_store::read(shard_id shard, log_index index,
                          std::string_view after, mono_ms now,
                          chunk_rows& out) {
  std::shared_ptr<frozen> from; // keeps the snapshot alive during the read
  {
    std::lock_guard lock{mutex_};
    const auto known = frozen_.find(shard);
    if (known == frozen_.end() || known->second->meta.index != index)
      return false;
    from = known->second;
    from->used = from->read = now;
  }
  out = {};
  out.complete = true;
  data_keys keys{shard, from->generation};
  const auto prefix = keys.begin();
  auto begin = prefix;
  if (!after.empty())
    begin.append(after).push_back('\0'); // the first key after `after`
  byte_writer to{out.rows};
  auto visit = [&](std::string_view key, std::string_view value) {
    if (out.rows.size() >= limits::snapshot_chunk_bytes)
      return out.complete = false;
    auto tail = rest_of(key, prefix);
    to.bytes(tail);
    to.bytes(value);
    out.last = tail;
    return true;
  };
  // The corruption record has the error, and makes this node give up its
  // leadership. The next leader then offers its own snapshot.
  if (!visit_rows(handles_, handles_.data, begin, keys.end(), visit,
                  {.as_of = from->as_of.snapshot(), .fill_cache = false})) {
    out = {};
    return false;
  }
  if (out.complete)
    from->done = true;
  counts_.chunks_read.fetch_add(1, std::memory_order_relaxed);
  return true;
}

void snapshot_store::expire(mono_ms now) {
  std::lock_guard lock{mutex_};
  std::erase_if(frozen_, [now](const auto& one) {
    const auto& [shard, frozen] = one;
    return now - frozen->used > in_ms(limits::snapshot_idle_max)
           || (now - frozen->since > in_ms(limits::snapshot_age_max)
               && now - frozen->read > in_ms(limits::snapshot_idle_max));
  });
}

// -- receiving a snapshot -----------------------------------------------------

void snapshot_store::begin(shard_id shard, const snapshot_meta& meta) {
  std::lock_guard lock{table_.mutex()};
  table_.give_up_staging(shard);
  table_.begin_staging(shard, meta);
  counts_.begun.fetch_add(1, std::memory_order_relaxed);
}

io_status snapshot_store::stage(shard_id shard, std::string_view rows,
                                staging& how) {
  if (!is_valid_chunk(rows)) {
    how = staging::malformed;
    return {};
  }
  std::string chunk{rows};
  {
    std::lock_guard lock{table_.mutex()};
    auto* coming = table_.staged(shard);
    if (coming == nullptr || coming->is_complete) {
      how = staging::given_up;
      return {};
    }
    how = staging::good;
    counts_.chunks_staged.fetch_add(1, std::memory_order_relaxed);
    coming->buffered.push_back(std::move(chunk));
    coming->buffered_bytes += rows.size();
    if (coming->buffered_bytes < limits::snapshot_file_bytes)
      return {};
  }
  return write_buffered(shard);
}

io_status snapshot_store::write_buffered(shard_id shard) {
  std::unique_lock lock{table_.mutex()};
  auto* coming = table_.staged(shard);
  if (coming == nullptr)
    return {};
  const auto generation = coming->generation;
  const auto chunks = std::exchange(coming->buffered, {});
  coming->buffered_bytes = 0;
  lock.unlock();
  auto status
    = bulk_load(handles_, data_keys{shard, generation}.begin(), chunks);
  lock.lock();
  // If the snapshot was discarded meanwhile, `sweep` may have missed the rows.
  if (!chunks.empty() && table_.staged(shard) == nullptr)
    table_.outdate(shard, generation);
  return status;
}

void snapshot_store::give_up(shard_id shard) {
  std::lock_guard lock{table_.mutex()};
  table_.give_up_staging(shard);
}

io_status snapshot_store::complete(shard_id shard) {
  auto status = write_buffered(shard);
  std::lock_guard lock{table_.mutex()};
  if (auto* found = table_.staged(shard))
    found->is_complete = status.has_value();
  return status;
}

std::optional<snapshot_meta> snapshot_store::staged(shard_id shard) {
  std::lock_guard lock{table_.mutex()};
  const auto* found = table_.staged(shard);
  return found != nullptr && found->is_complete ? std::optional{found->meta}
                                                : std::nullopt;
}

io_status snapshot_store::sweep() {
  // Hold the mutex throughout. A shard that is dropped and recreated reuses the
  // key prefix of its first tables (the generation number), and its new tables
  // must not be deleted.
  std::lock_guard lock{table_.mutex()};
  const auto outdated = table_.take_outdated();
  if (outdated.empty())
    return {};
  rocksdb::WriteBatch batch;
  std::map<shard_id, stale_rows> stale;
  for (const auto& [shard, generation] : outdated) {
    const data_keys keys{shard, generation};
    // The first snapshot of a new replica leaves nothing to delete or purge.
    if (!may_have_rows(handles_, handles_.data, keys.begin(), keys.end()))
      continue;
    batch.DeleteRange(handles_.data, keys.begin(), keys.end());
    stale[shard].keys.add(keys.begin(), keys.end());
  }
  for (const auto& [shard, rows] : stale)
    stale_list{handles_, shard}.add(batch, rows);
  return status_of(handles_.db->Write({}, &batch));
}

io_status snapshot_store::find_leftovers() {
  std::lock_guard lock{table_.mutex()};
  std::unique_ptr<rocksdb::Iterator> at{
    handles_.db->NewIterator({}, handles_.data)};
  for (at->SeekToFirst(); at->Valid();) {
    const auto position = generation_of(at->key().ToStringView());
    if (!position || position->first.value() >= limits::raft_group_count)
      return unexpected{io_error{"a database row belongs to no shard"}};
    const auto& [shard, generation] = *position;
    if (generation != data_generation{}
        && generation != table_.state(shard).generation)
      table_.outdate(shard, generation);
    at->Seek(data_keys{shard, generation}.end());
  }
  return status_of(at->status());
}

} // namespace caucus::storage
