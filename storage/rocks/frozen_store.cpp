// Reads from one RocksDB iterator.
#include "storage/rocks/frozen_store.hpp"

#include "model/limits/backups.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "support/bytes.hpp"

#include <rocksdb/db.h>

namespace caucus::storage {

namespace {

io_status seek_shard_state(database& db, rocksdb::Iterator& row, shard_id shard,
                           shard_state& state) {
  const auto key = shard_state_key(shard);
  row.Seek(key);
  auto status = read_status_of(row.status());
  if (row.Valid() && row.key() == key
      && !decode(row.value().ToStringView(), state))
    status = unexpected{io_error{"a database row is damaged", true}};
  return db.handles().corruption.check(status);
}

} // namespace

frozen_store::frozen_store(database& db) : db_(db) {
  rocksdb::ReadOptions how;
  how.fill_cache = false;
  row_.reset(db.handles().db->NewIterator(how, db.handles().data));
}

frozen_store::~frozen_store() = default;

log_index frozen_store::applied(shard_id shard) const {
  shard_state state;
  return seek_shard_state(db_, *row_, shard, state) ? state.applied
                                                    : log_index{};
}

io_status frozen_store::read(const frozen_query& query,
                             frozen_page& page) const {
  shard_state state;
  if (auto status = seek_shard_state(db_, *row_, query.shard, state); !status)
    return status;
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
  return db_.handles().corruption.check(read_status_of(row_->status()));
}

} // namespace caucus::storage
