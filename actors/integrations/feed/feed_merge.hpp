// Merges the event feeds of several shards into one. Pure logic.
#pragma once

#include "model/integrations/feed.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace caucus {

/// A batch of events from one shard's event feed, in feed order.
template <class Item>
struct shard_feed {
  shard_id shard;
  std::vector<Item> items{};
  feed_position next = 0; // the position after `items` and skipped events
  std::size_t taken = 0;

  [[nodiscard]] bool is_empty() const noexcept { return taken == items.size(); }
  /// The feed position of the first event that has not been consumed yet.
  [[nodiscard]] feed_position left() const {
    return is_empty() ? next : items[taken].position;
  }
};

/// Calls `take(feed, item)` for the events of all feeds, oldest first, so that
/// a busy shard does not starve the others. Events within a feed keep their
/// order even if their timestamps do not. Stops when `take` returns false,
/// leaving that event unconsumed. Returns whether all events were consumed.
template <class Item, class Take>
bool take_events(std::vector<shard_feed<Item>>& feeds, Take take) {
  for (;;) {
    const auto oldest = std::min_element(
      feeds.begin(), feeds.end(), [](const auto& a, const auto& b) {
        if (a.is_empty() || b.is_empty())
          return !a.is_empty();
        return a.items[a.taken].at_ms < b.items[b.taken].at_ms;
      });
    if (oldest == feeds.end() || oldest->is_empty())
      return true;
    if (!take(*oldest, oldest->items[oldest->taken]))
      return false;
    ++oldest->taken;
  }
}

} // namespace caucus
