// Merges the event feeds of several shards into one. Pure logic.
#pragma once

#include "model/feed.hpp"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace caucus {

/// Events of one shard, in their order.
template <class Item>
struct feed_lane {
  shard_id shard;
  std::vector<Item> items{};
  feed_place next = 0; // after all of `items`, and after events left out
  std::size_t taken = 0;

  [[nodiscard]] bool is_empty() const noexcept { return taken == items.size(); }
  /// The place of the first event that was not taken.
  [[nodiscard]] feed_place left() const {
    return is_empty() ? next : items[taken].place;
  }
};

/// Calls `take(lane, item)` for the events of all lanes. Stops when `take`
/// returns false: that event was not taken. The oldest event comes first, so
/// that a busy shard does not delay the others. Within a lane, events keep
/// their order even if their times disagree. Returns whether all were taken.
template <class Item, class Take>
bool take_events(std::vector<feed_lane<Item>>& lanes, Take take) {
  for (;;) {
    const auto oldest = std::min_element(
      lanes.begin(), lanes.end(), [](const auto& a, const auto& b) {
        if (a.is_empty() || b.is_empty())
          return !a.is_empty();
        return a.items[a.taken].at_ms < b.items[b.taken].at_ms;
      });
    if (oldest == lanes.end() || oldest->is_empty())
      return true;
    if (!take(*oldest, oldest->items[oldest->taken]))
      return false;
    ++oldest->taken;
  }
}

} // namespace caucus
