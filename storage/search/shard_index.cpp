// Chooses the conversations that each index transaction updates or purges.
#include "storage/search/shard_index.hpp"

#include "storage/search/conversation_index.hpp"

namespace caucus::search {

namespace {

constexpr std::size_t conversations_per_read = 256;

} // namespace

void shard_index::note_changes(storage::shard_changes changes) {
  if (changes.has_overflowed
      || pending_.size() > limits::changed_conversations_max)
    plan_rescan();
  else
    pending_.merge(changes.conversations);
}

void shard_index::step(std::size_t budget) {
  if (is_rescanning() && pending_.size() < conversations_per_read)
    advance_rescan();
  for (std::size_t i = 0;
       i < conversations_per_read && !pending_.empty() && budget > 0; ++i)
    if (const conv_id conv{*pending_.begin()};
        conversation_index{store_, file_, conv, budget}.update()) {
      file_.preload(conv);
      pending_.erase(pending_.begin());
    }
  file_.commit();
}

void shard_index::advance_rescan() {
  if (!rescanned_through_)
    needs_rescan_ = false;
  const auto after = std::exchange(rescanned_through_, {}).value_or("");
  // The index may still have conversations that were deleted from the database.
  for (const auto& convs :
       {store_.positions(shard_, {storage::data_table::conversation}, after,
                         conversations_per_read),
        file_.conversations(after, conversations_per_read)}) {
    pending_.insert(convs.begin(), convs.end());
    if (convs.size() == conversations_per_read
        && (!rescanned_through_ || convs.back() < *rescanned_through_))
      rescanned_through_ = convs.back();
  }
}

bool shard_index::catch_up(std::span<const conv_id> convs,
                           std::size_t& budget) {
  bool is_complete = true;
  for (const auto& conv : convs) {
    if (!may_be_behind(conv))
      continue;
    if (conversation_index{store_, file_, conv, budget}.update())
      pending_.erase(conv.value());
    else
      is_complete = false;
  }
  file_.commit();
  return is_complete;
}

bool shard_index::purge_step(purge_cursor& cursor, std::size_t budget) {
  const auto names = file_.conversations(cursor.after, conversations_per_read);
  for (const auto& name : names) {
    if (std::exchange(cursor.conv, name) != name)
      cursor.seq = {};
    if (const conv_id conv{name};
        may_be_behind(conv)
        || std::ranges::any_of(file_.segments_of(conv),
                               &segment_info::is_stale)) {
      note_changes({.conversations = {name}});
      if (!conversation_index{store_, file_, conv, budget}.purge(cursor.seq))
        break;
    }
    cursor.after = name;
  }
  file_.commit();
  return !names.empty();
}

} // namespace caucus::search
