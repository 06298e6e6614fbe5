// Indexes each conversation's events after its last indexed seq (watermark).
// Deletions need no handling here: searches verify candidates against the
// database, and a purge drops the index partitions that contain deleted words.
#include "storage/search/shard_index.hpp"

#include "model/snowflake.hpp"
#include "storage/search/pattern.hpp"

namespace caucus::search {

namespace {

constexpr std::size_t entries_per_read = 64;
constexpr std::size_t conversations_per_read = 256;
constexpr std::size_t short_message_bytes = 128;
constexpr std::size_t short_message_terms = 16;

/// Collects the index updates for one transaction.
struct batch_reader {
  storage::state_store& store;
  index_file& file;
  std::size_t& budget;
  std::map<conv_id, additions> batch{};

  /// Returns whether indexing has reached the conversation's latest seq.
  bool read_conversation(const conv_id& conv) {
    if (!fill_gaps(conv))
      return false;
    const auto row = store.conversation(conv);
    if (!row)
      return true;
    auto through = file.watermark_of(conv);
    if (!is_in_log(through, *row))
      file.fail("the search index does not match the database");
    through.seq = std::max(through.seq, previous_seq(row->first_seq));
    while (through.seq < row->head && budget > 0)
      through = batch[conv].through = read_entries(*row, through.seq);
    return through.seq >= row->head;
  }

  /// Reindexes messages whose index partition was dropped to purge deleted
  /// text. Returns false if the work budget ran out.
  bool fill_gaps(const conv_id& conv) {
    for (auto [after, last] : file.gaps_of(conv)) {
      if (budget == 0)
        return false;
      const auto through = batch[conv].through = file.watermark_of(conv);
      const auto end = next_seq(std::min(last, through.seq));
      while (after < last && budget > 0) {
        const auto entries
          = store.messages(conv, after, end, entries_per_read, false);
        if (entries.empty())
          after = last;
        for (auto i = entries.begin(); i != entries.end() && budget > 0; ++i) {
          add_message(conv, *i);
          spend(1);
          after = i->seq;
        }
      }
      batch[conv].gaps.push_back({after, last});
      if (after < last)
        return false;
    }
    return true;
  }

  /// Whether the last indexed event is still in the conversation. False if the
  /// database has been replaced by an older copy.
  bool is_in_log(watermark through, const conversation_row& conv) {
    if (through.id == message_id{} || through.id == conv.last_id)
      return through.seq <= conv.head;
    const auto entry = store.entry(conv, through.seq);
    return entry ? entry->id == through.id : through.seq <= conv.head;
  }

  watermark read_entries(const conversation_row& conv, message_seq after) {
    const auto count = std::min<std::uint64_t>(
      entries_per_read, conv.head.value() - after.value());
    watermark through{message_seq{after.value() + count}};
    const auto end = next_seq(through.seq);
    auto entries = store.messages(conv.conv, after, end, count, false);
    if (entries.size() < count)
      std::ranges::move(store.changes(conv.conv, after, end, count),
                        std::back_inserter(entries));
    std::ranges::sort(entries, {}, &conv_entry::seq);
    for (const auto& entry : entries) {
      add_message(conv.conv, entry);
      if (const auto* edit = entry.as<edit_entry>();
          edit && edit->target <= after)
        add_edit(conv, *edit, snowflake::display_time(entry.id, entry.ts));
      if (entry.seq == through.seq || budget == 0) {
        through = {entry.seq, entry.id};
        break;
      }
    }
    spend(through.seq.value() - after.value());
    return through;
  }

  /// Indexes an edited message. The edit's rate-limit cost covers only its own
  /// text, so do no more work than that: skip the edit if a later one has
  /// replaced it, and omit the attachment names, which are already indexed.
  void add_edit(const conversation_row& conv, const edit_entry& edit,
                unix_ms edited_ms) {
    auto target = store.message(conv, edit.target);
    auto* message = target ? target->as<message_entry>() : nullptr;
    if (message == nullptr || message->edited_ms.value_or(0) > edited_ms)
      return;
    message->files.clear();
    add_message(conv.conv, *target);
  }

  void add_message(const conv_id& conv, const conv_entry& entry) {
    const auto* message = entry.as<message_entry>();
    if (message == nullptr)
      return;
    auto terms = terms_of(entry);
    spend(std::max(message->body.size() / short_message_bytes,
                   terms.size() / short_message_terms));
    const auto sent_ms = snowflake::display_time(entry.id, entry.ts);
    batch[conv].terms.emplace_back(candidate{sent_ms, entry.seq},
                                   std::move(terms));
  }

  void spend(std::size_t work) { budget -= std::min(work, budget); }
};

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
  batch_reader reader{store_, file_, budget};
  while (!pending_.empty() && budget > 0
         && reader.read_conversation(conv_id{*pending_.begin()})) {
    pending_.erase(pending_.begin());
    reader.spend(1);
  }
  file_.add(reader.batch);
}

void shard_index::advance_rescan() {
  if (!rescanned_through_)
    needs_rescan_ = false;
  const auto convs
    = store_.positions(shard_, {storage::data_table::conversation},
                       rescanned_through_.value_or(""), conversations_per_read);
  pending_.insert(convs.begin(), convs.end());
  if (convs.size() == conversations_per_read)
    rescanned_through_ = convs.back();
  else
    rescanned_through_.reset();
}

bool shard_index::catch_up(std::span<const conv_id> convs,
                           std::size_t& budget) {
  batch_reader reader{store_, file_, budget};
  bool is_complete = true;
  for (const auto& conv : convs) {
    if (!is_rescanning() && !pending_.contains(conv.value()))
      continue;
    if (reader.read_conversation(conv))
      pending_.erase(conv.value());
    else
      is_complete = false;
  }
  file_.add(reader.batch);
  return is_complete;
}

} // namespace caucus::search
