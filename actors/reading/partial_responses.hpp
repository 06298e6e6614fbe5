// Splits a query across nodes and merges their responses, without I/O.
#pragma once

#include "actors/messages/disk_messages.hpp"

#include <algorithm>

namespace caucus {

/// The items of a query, grouped by the node that serves them.
template <class Item>
struct shares {
  std::vector<node_id> nodes;
  std::vector<std::vector<Item>> parts; // each node's items, in order
  std::vector<std::size_t> part_of;     // each item's index in `parts`
  /// True if no leader is known for one of the required shards, so the query
  /// cannot run now.
  bool lacks_node = false;
};

/// Groups `items` by node. `where(item)` returns the item's node, if known.
template <class Item, class Where>
shares<Item> group_by_node(const std::vector<Item>& items, Where where) {
  shares<Item> out;
  for (const auto& item : items) {
    const auto node = where(item);
    if (!node) {
      out.lacks_node = true;
      return out;
    }
    const auto i = std::find(out.nodes.begin(), out.nodes.end(), *node);
    const auto at = static_cast<std::size_t>(i - out.nodes.begin());
    if (i == out.nodes.end()) {
      out.nodes.push_back(*node);
      out.parts.emplace_back();
    }
    out.parts[at].push_back(item);
    out.part_of.push_back(at);
  }
  return out;
}

/// Returns the users in `asked` that no node found, in their original order.
[[nodiscard]] std::vector<user_id>
missing_users(std::vector<user_id> asked,
              const std::vector<std::vector<user_row>>& parts);

/// Returns the sorted, deduplicated union of `parts`, truncated to `limit`.
[[nodiscard]] std::vector<user_id>
merge_members(std::vector<std::vector<user_id>> parts, std::size_t limit);

/// Merges the nodes' conversation summaries in the order of `memberships`, up
/// to limits::page_bytes_max. A node truncates its part only after exceeding
/// that same limit, so the merged page has no gaps.
[[nodiscard]] std::vector<frame::conv_summary>
merge_summaries(const shares<membership_row>& asked,
                const std::vector<membership_row>& memberships,
                std::vector<std::vector<frame::conv_summary>> parts);

/// Like `merge_summaries`, for `sync`. Stops and sets `more` at the first point
/// where a node truncated its part.
[[nodiscard]] sync_rows
merge_sync(const shares<membership_row>& asked,
           const std::vector<membership_row>& memberships,
           std::vector<sync_rows> parts);

} // namespace caucus
