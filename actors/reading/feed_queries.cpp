// Reads the event feeds of the shards that this node leads.
#include "actors/reading/feed_queries.hpp"

#include "actors/integrations/feed/feed_merge.hpp"
#include "actors/integrations/feed/feed_pager.hpp"
#include "actors/reading/history.hpp"
#include "actors/reading/page_memo.hpp"
#include "actors/reading/reader_queries.hpp"
#include "model/limits/feed.hpp"
#include "net/protocol/frame_codec.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>

namespace caucus {

namespace {

/// Returns the feed position just after the last applied Raft log entry.
feed_position end_of_feed(storage::state_store& store, shard_id shard) {
  return position_of(log_index{store.applied(shard).value() + 1}, 0);
}

std::optional<frame::event> load_event(storage::state_store& store,
                                       page_memo& memo, const feed_row& row) {
  switch (row.kind) {
    case feed_kind::entry: {
      const conv_id conv{row.name};
      if (const auto& owner = memo.conversation(conv, row.seq))
        if (auto entry
            = load_entry(store, *owner, row.seq, memo.erasures(shard_of(conv))))
          return frame::entry_event{conv, std::move(*entry)};
      break;
    }
    case feed_kind::conv_added:
      if (auto conv = load_conversation(store, {conv_id{row.name}, true});
          conv.row) {
        const auto is_erased = store.erasures(shard_of(conv.row->conv));
        auto event = added_event(conv);
        redact_erased(event.conv.creator, is_erased);
        redact_erased(event.members, is_erased);
        return event;
      }
      break;
    case feed_kind::conv_removed:
      return frame::conv_removed_event{conv_id{row.name}};
    case feed_kind::conv_joined: {
      frame::conv_joined_event event{conv_id{row.name}, row.from, row.members};
      const auto is_erased = store.erasures(shard_of(event.conv));
      redact_erased(event.from, is_erased);
      redact_erased(event.members, is_erased);
      return event;
    }
    case feed_kind::user_changed:
      if (auto user = store.user(user_id{row.name}))
        return frame::user_changed_event{std::move(*user)};
      break;
  }
  return std::nullopt;
}

/// Binary search for the first feed row that satisfies `fits`. All later rows
/// must satisfy it too.
template <class Fits>
feed_position find_row(storage::state_store& store, shard_id shard,
                       feed_position high, Fits fits) {
  auto low = store.bounds_of_feed(shard).begin;
  high = std::max(low, high);
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    const auto found = store.feed(shard, middle, 1);
    if (found.empty() || fits(found.front()))
      high = middle;
    else
      low = found.front().position + 1;
  }
  return low;
}

/// Resolves `start` to a feed position; `end` is the end of the feed. Searching
/// by time works because a shard's event times increase, apart from clock skew.
feed_position find_begin(storage::state_store& store, const feed_start& start,
                         feed_position end) {
  if (start.age_s)
    return find_row(
      store, start.shard, end,
      [age = std::int64_t{*start.age_s},
       now = store.log_seconds(start.shard)](const feed_row& row) {
        return std::int64_t{now} - row.log_seconds <= age;
      });
  if (start.since)
    return find_row(store, start.shard, end, [&start](const feed_row& row) {
      return row.at_ms >= *start.since;
    });
  return start.position == feed_end ? end : start.position;
}

/// Appends up to `count` rows to `feed`. `end` is the end of the shard's feed,
/// and must be older than this read.
void extend_feed(storage::state_store& store, shard_feed<feed_row>& feed,
                 feed_position end, std::size_t count) {
  if (feed.next >= end)
    return;
  auto rows = store.feed(feed.shard, feed.next, count);
  if (!rows.empty())
    feed.next = rows.back().position + 1;
  if (rows.size() < count)
    feed.next = std::max(feed.next, end);
  std::ranges::move(rows, std::back_inserter(feed.items));
}

/// Collects the events of a page, up to its limits.
class feed_page_builder {
public:
  feed_page_builder(storage::state_store& store, const read_feed& query)
    : store_(store), query_(query) {}

  /// Adds or skips the event of `row`. Returns false if the page is full.
  bool add_row(shard_id shard, const feed_row& row) {
    if (events_.size() == query_.limit || rows_ == limits::feed_rows_max)
      return false;
    ++rows_;
    const auto event = load_event(store_, memo_, row);
    auto json = event ? net::encode_event(*event) : std::string{};
    if (!event || !(query_.types.empty() || has_type(json, query_.types)))
      return true;
    bytes_ += json.size();
    if (!events_.empty() && bytes_ > limits::feed_page_bytes_max)
      return false;
    events_.push_back({shard, row.position, row.at_ms, std::move(json)});
    return true;
  }

  /// How many rows to read next from a shard that has supplied `taken` rows.
  /// Batches grow slowly, so a busy shard needs few seeks and wastes few rows.
  /// One row beyond the page shows whether there are more.
  [[nodiscard]] std::size_t size_batch(std::size_t taken) const {
    const auto room = query_.limit - events_.size();
    return 1 + (query_.types.empty() ? std::min(taken / 4, room) : taken / 4);
  }

  std::vector<feed_item> release_events() { return std::move(events_); }

private:
  storage::state_store& store_;
  const read_feed& query_;
  page_memo memo_{store_};
  std::vector<feed_item> events_;
  std::size_t rows_ = 0;
  std::size_t bytes_ = 0;
};

} // namespace

feed_part load_feed(storage::state_store& store, const read_feed& query) {
  feed_part out;
  std::vector<shard_feed<feed_row>> feeds;
  std::array<feed_position, limits::shard_count> ends{};
  for (const auto& start : query.from) {
    if (start.shard.value() >= limits::shard_count)
      continue; // a malformed request from another node
    const auto end = ends[start.shard.value()]
      = end_of_feed(store, start.shard);
    const auto begin = find_begin(store, start, end);
    out.shards.push_back({.shard = start.shard, .begin = begin});
    feeds.push_back({.shard = start.shard, .next = begin});
    // The merge needs only the first row of each shard.
    extend_feed(store, feeds.back(), end, query.limit == 0 ? 0 : 1);
  }
  feed_page_builder page{store, query};
  out.more = !take_events(feeds, [&](auto& feed, const feed_row& row) {
    if (!page.add_row(feed.shard, row))
      return false;
    if (feed.taken + 1 == feed.items.size())
      extend_feed(store, feed, ends[feed.shard.value()],
                  page.size_batch(feed.taken));
    return true;
  });
  out.events = page.release_events();
  for (std::size_t i = 0; i < feeds.size(); ++i) {
    out.shards[i].next = feeds[i].left();
    // Read the bounds last, so that a concurrent trim of the feed is detected.
    out.shards[i].bounds = store.bounds_of_feed(feeds[i].shard);
  }
  return out;
}

} // namespace caucus
