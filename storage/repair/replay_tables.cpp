// Runs the state machine on one shard's tables, one command at a time.
#include "storage/repair/replay_tables.hpp"

#include "storage/apply/state_machine.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/rocks/stop_on_error.hpp"

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

namespace caucus::storage {

namespace {

/// A state machine whose next command is the one at a given position.
struct positioned_machine : state_machine {
  positioned_machine(apply_view& view, shard_id shard,
                     data_generation generation, const command_position& at)
    : state_machine(view, shard, generation) {
    index_ = at.index;
    number_ = at.number - 1; // `apply` increments it
    version_ = at.version;
  }

  using state_machine::append_entry;
};

apply_view make_replay_view(const rocks_handles& handles) {
  return {[&handles](const std::string& key, std::string& value) {
            const auto status = handles.db->Get({}, handles.data, key, &value);
            if (status.IsNotFound())
              return row_found::no;
            return status.ok() ? row_found::yes : row_found::failed;
          },
          [&handles](const std::string& begin, const std::string& end,
                     std::size_t limit, std::vector<std::string>& found) {
            return visit_rows(handles, handles.data, begin, end,
                              [&](std::string_view key, std::string_view) {
                                found.emplace_back(key);
                                return found.size() < limit;
                              })
              .has_value();
          }};
}

} // namespace

replay_tables::replay_tables(const rocks_handles& handles, shard_id shard)
  : keys(shard, read_shard_state(handles, shard, nullptr).generation),
    view(make_replay_view(handles)), handles_(handles), shard_(shard),
    generation_(read_shard_state(handles, shard, nullptr).generation) {}

apply_result replay_tables::run(const command& change,
                                const command_position& at) {
  return positioned_machine{view, shard_, generation_, at}.apply(
    change, at.index, at.version);
}

apply_result replay_tables::run_in_place(const command& change,
                                         const command_position& at,
                                         const conv_id& conv, message_seq seq) {
  auto& row = change_conversation(conv);
  const auto latest = std::tuple{row.head, row.ordinal, row.changed_at};
  conv_entry placeholder;
  view.read(keys.change(conv, seq), placeholder);
  row.head = previous_seq(seq);
  row.ordinal = placeholder.ordinal;
  auto result = run(change, at);
  std::tie(row.head, row.ordinal, row.changed_at) = latest;
  return result;
}

void replay_tables::add_placeholder(const conv_id& conv, message_id id,
                                    const command_position& at) {
  auto& cached = *view.conversation(keys, conv);
  conv_entry entry{.id = id,
                   .from = cached.row.creator,
                   .content = edit_entry{cached.row.last_message}};
  positioned_machine{view, shard_, generation_, at}.append_entry(cached, entry);
}

void replay_tables::write() {
  stop_on_error(view.status());
  rocksdb::WriteBatch batch;
  for (const auto& [begin, end] : view.erased())
    batch.DeleteRange(handles_.data, begin, end);
  for (const auto& [key, value] : view.changes())
    if (value)
      batch.Put(handles_.data, key, *value);
    else
      batch.Delete(handles_.data, key);
  stop_on_error(status_of(handles_.db->Write({}, &batch)));
  view.done();
}

conversation_row* replay_tables::find_conversation(const conv_id& conv) {
  auto* cached = view.conversation(keys, conv);
  return cached == nullptr ? nullptr : &cached->row;
}

conversation_row& replay_tables::change_conversation(const conv_id& conv) {
  auto& cached = *view.conversation(keys, conv);
  view.changed(cached);
  return cached.row;
}

} // namespace caucus::storage
