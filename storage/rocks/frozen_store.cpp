// Reads from one RocksDB snapshot.
#include "storage/rocks/frozen_store.hpp"

#include "model/limits/backups.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "support/bytes.hpp"

#include <rocksdb/snapshot.h>

namespace caucus::storage {

frozen_store::frozen_store(database& db)
  : db_(db),
    as_of_(std::make_unique<rocksdb::ManagedSnapshot>(db.handles().db)) {}

frozen_store::~frozen_store() = default;

log_index frozen_store::applied(shard_id shard) const {
  return read_shard_state(db_.handles(), shard, as_of_->snapshot()).applied;
}

io_status frozen_store::read(const frozen_query& query,
                             frozen_page& page) const {
  const auto& handles = db_.handles();
  const auto state = read_shard_state(handles, query.shard, as_of_->snapshot());
  page = {.state = state.as_snapshot()};
  if (query.log_from != log_index{}) // applied entries never change
    return db_.log().read(query.shard, query.log_from, state.applied,
                          limits::backup_page_bytes, page.entries);
  const data_keys keys{query.shard, state.generation};
  const auto prefix = keys.begin();
  auto& out = page.rows;
  out.complete = true;
  byte_writer writer{out.rows};
  const auto add_row = [&](std::string_view key, std::string_view value) {
    if (out.rows.size() >= limits::backup_page_bytes)
      return out.complete = false;
    out.last = rest_of(key, prefix);
    writer.bytes(out.last);
    writer.bytes(value);
    return true;
  };
  return visit_rows(handles, handles.data, prefix + query.begin,
                    query.end.empty() ? keys.end() : prefix + query.end,
                    add_row,
                    {.as_of = as_of_->snapshot(), .fill_cache = false});
}

} // namespace caucus::storage
