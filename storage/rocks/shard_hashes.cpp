// Reads the rows from an iterator that the applier has created.
#include "storage/rocks/shard_hashes.hpp"

#include "model/limits/scrub.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/verification.hpp"

#include <rocksdb/db.h>

namespace caucus::storage {

struct shard_hashes::cursor {
  std::string prefix;
  std::string end;
  rocksdb::Slice upper_bound{end};
  std::unique_ptr<rocksdb::Iterator> row{};
  bool has_begun = false;

  /// Adds the next rows to `hash`.
  io_status read(shard_hash& hash) {
    if (!std::exchange(has_begun, true))
      row->Seek(prefix);
    for (std::size_t bytes = 0;
         row->Valid() && bytes < limits::scrub_step_bytes; row->Next()) {
      const auto key = row->key().ToStringView();
      bytes += key.size() + row->value().size();
      // Each replica deletes expired idempotency keys when it compacts.
      if (table_of(key) == data_table::dedupe)
        continue;
      auto value = reencode_row(key, row->value().ToStringView());
      if (!value)
        return unexpected{io_error{"a database row is damaged", true}};
      // The prefix has the generation, which differs between replicas.
      hash.value += stable_hash(value->append(rest_of(key, prefix)));
    }
    if (!row->Valid())
      hash.progress = hash_progress::done;
    return read_status_of(row->status());
  }
};

void shard_hashes::enable() {
  const std::lock_guard lock{mutex_};
  is_enabled_ = true;
}

void shard_hashes::begin(const rocks_handles& handles, shard_id shard,
                         std::uint64_t id, log_index index, std::string begin,
                         std::string end) {
  const std::lock_guard lock{mutex_};
  if (!is_enabled_ || slots_[shard].id == id)
    return;
  const std::shared_ptr<cursor> rows{
    new cursor{std::move(begin), std::move(end)}};
  rocksdb::ReadOptions how;
  how.fill_cache = false;
  how.iterate_upper_bound = &rows->upper_bound;
  rows->row.reset(handles.db->NewIterator(how, handles.data));
  slots_[shard]
    = {id, {hash_progress::working, index, this_program().highest}, rows};
}

io_status shard_hashes::advance(const rocks_handles& handles, shard_id shard,
                                std::uint64_t id, shard_hash& out) {
  std::unique_lock lock{mutex_};
  const auto found = slots_.find(shard);
  out = {};
  if (found == slots_.end() || found->second.id != id)
    return {};
  auto& held = found->second; // slots are never erased
  out = held.hash;
  const auto rows = held.rows;
  if (!rows) {
    if (out.progress != hash_progress::done)
      out.progress = hash_progress::cancelled;
    return {};
  }
  lock.unlock(); // neither an applier nor a purge may wait for the read
  const auto status = handles.corruption.check(rows->read(out));
  lock.lock();
  if (held.rows != rows)
    return status;
  held.is_idle = false;
  if (status)
    held.hash = out;
  if (!status || out.progress == hash_progress::done)
    held.rows.reset();
  return status;
}

void shard_hashes::cancel_all() {
  const std::lock_guard lock{mutex_};
  for (auto& [shard, held] : slots_)
    held.rows.reset();
}

void shard_hashes::cancel_idle() {
  const std::lock_guard lock{mutex_};
  for (auto& [shard, held] : slots_)
    if (std::exchange(held.is_idle, true))
      held.rows.reset();
}

} // namespace caucus::storage
