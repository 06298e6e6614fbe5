// Splits a question between nodes, and merges their answers. Pure logic.
#pragma once

#include "actors/messages/disk_messages.hpp"

#include <algorithm>

namespace caucus {

/// The items of a question, grouped by the node that answers for them.
template <class Item>
struct shares {
  std::vector<node_id> nodes;
  std::vector<std::vector<Item>> parts; // each node's items, in order
  std::vector<std::size_t> part_of;     // each item's index in `parts`
  /// An item has no known node, so the question cannot be answered now.
  bool lacks_node = false;
};

/// `where(item)` gives the item's node, or nothing.
template <class Item, class Where>
shares<Item> share_out(const std::vector<Item>& items, Where where) {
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

/// The users that no node knows, in the order of `asked`.
[[nodiscard]] std::vector<user_id>
missing_users(std::vector<user_id> asked,
              const std::vector<std::vector<user_row>>& parts);

/// All members, sorted, each once; at most `limit`.
[[nodiscard]] std::vector<user_id>
merge_members(std::vector<std::vector<user_id>> parts, std::size_t limit);

/// The rows of all parts, in the order of `memberships`, up to
/// limits::page_bytes_max. A node that stops early has sent a row beyond that
/// limit, so no row in between is missing.
[[nodiscard]] std::vector<frame::conv_summary>
merge_summaries(const shares<membership_row>& asked,
                const std::vector<membership_row>& memberships,
                std::vector<std::vector<frame::conv_summary>> parts);

/// The same for `sync`. Ends, with `more`, where a node had no room for a row.
[[nodiscard]] sync_rows
merge_sync(const shares<membership_row>& asked,
           const std::vector<membership_row>& memberships,
           std::vector<sync_rows> parts);

} // namespace caucus
