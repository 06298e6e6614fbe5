// Reads from one RocksDB iterator.
#include "storage/rocks/frozen_store.hpp"

#include "model/limits/backups.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "support/bytes.hpp"

#include <rocksdb/db.h>

namespace caucus::storage {

namespace {

/// Returns an empty state if the iterator fails.
shard_state seek_shard_state(rocksdb::Iterator& row, shard_id shard) {
  const auto key = shard_state_key(shard);
  shard_state state;
  row.Seek(key);
  if (row.Valid() && row.key() == key)
    decode_or_end(row.value().ToStringView(), state);
  return state;
}

} // namespace

frozen_store::frozen_store(database& db) : db_(db) {
  rocksdb::ReadOptions how;
  how.fill_cache = false;
  row_.reset(db.handles().db->NewIterator(how, db.handles().data));
}

frozen_store::~frozen_store() = default;

log_index frozen_store::applied(shard_id shard) const {
  return seek_shard_state(*row_, shard).applied; // 0 after a read error
}

io_status frozen_store::read(const frozen_query& query,
                             frozen_page& page) const {
  const auto state = seek_shard_state(*row_, query.shard);
  if (!row_->status().ok())
    return status_of(row_->status());
  page = {.state = state.as_snapshot()};
  if (query.log_from != log_index{}) // applied entries never change
    return db_.log().read(query.shard, query.log_from, state.applied,
                          limits::backup_page_bytes, page.entries);
  const data_keys keys{query.shard, state.generation};
  const auto prefix = keys.begin();
  auto& out = page.rows;
  out.complete = true;
  byte_writer writer{out.rows};
  const auto end = query.end.empty() ? keys.end() : prefix + query.end;
  std::size_t rows = 0;
  for (row_->Seek(prefix + query.begin);
       row_->Valid() && row_->key().compare(end) < 0; row_->Next(), ++rows) {
    if (out.rows.size() >= limits::backup_page_bytes) {
      out.complete = false;
      break;
    }
    out.last = rest_of(row_->key().ToStringView(), prefix);
    writer.bytes(out.last);
    writer.bytes(row_->value().ToStringView());
  }
  db_.handles().counts.add_read(rows, out.rows.size());
  return status_of(row_->status());
}

} // namespace caucus::storage
