// Estimates how much data a shorter retention period would delete.
#include "actors/maintenance/retention/expired_count.hpp"

#include "actors/maintenance/retention/expiry_scan.hpp"
#include "model/limits/retention.hpp"

namespace caucus {

namespace {

struct expired_counter {
  storage::state_store& store;
  std::int64_t age_s;
  unix_ms now;
  const std::function<bool()>& is_late;
  expired_count count{};

  bool has_time() {
    count.is_partial = count.is_partial || is_late();
    return !count.is_partial;
  }

  void add_events(shard_id shard) {
    const std::int64_t log_seconds = store.log_seconds(shard);
    for (auto from = store.bounds_of_feed(shard).begin; has_time();) {
      const auto rows = store.feed(shard, from, limits::retention_step_entries);
      if (rows.empty())
        return;
      for (const auto& row : rows) {
        if (log_seconds - row.log_seconds < age_s)
          return;
        ++count.items;
      }
      from = rows.back().position + 1;
    }
  }

  void add_messages(shard_id shard) {
    for (std::string after; has_time();) {
      const auto ids
        = store.positions(shard, {storage::data_table::conversation, {}, {}},
                          after, limits::retention_step_conversations);
      if (ids.empty())
        return;
      for (const auto& id : ids)
        if (const auto conv = store.conversation(conv_id{id}))
          add_conversation(*conv);
      after = ids.back();
    }
  }

  /// Samples long conversations: each entry read represents `stride` entries.
  void add_conversation(const conversation_row& conv) {
    const auto before = count.items;
    const auto first = conv.first_seq.value();
    const auto end = conv.head.value() + 1;
    for (auto seq = first; seq < end && has_time();) {
      const auto stride
        = std::min(1 + (seq - first) / limits::expired_count_exact, end - seq);
      const auto entry = store.entry(conv, message_seq{seq});
      seq += stride;
      if (!entry || !entry->is_message())
        continue;
      if (sent_time_of(*entry, now) > now - age_s * 1000)
        break;
      if (const auto* message = entry->as<message_entry>()) {
        count.items += stride;
        count.files += stride * message->files.size();
      }
    }
    count.conversations += count.items > before ? 1 : 0;
  }
};

} // namespace

expired_count load_expired_count(storage::state_store& store,
                                 const count_expired& query, unix_ms now,
                                 const std::function<bool()>& is_late) {
  expired_counter counter{store, query.age_s, now, is_late};
  for (const auto shard : query.shards) {
    if (shard.value() >= limits::shard_count)
      continue;
    if (query.kind == expiring_kind::events)
      counter.add_events(shard);
    else
      counter.add_messages(shard);
  }
  return counter.count;
}

} // namespace caucus
