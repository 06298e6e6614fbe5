// Reads one node's part of a list across shards, and merges such parts.
#pragma once

#include "actors/messages/list_messages.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus::search {
class node_index;
} // namespace caucus::search

namespace caucus {

/// Whether `after` could be the `next` of a page of this list.
[[nodiscard]] bool has_valid_cursor(const read_list& request);

[[nodiscard]] std::vector<shard_id> shards_to_ask(const read_list& request);

/// The request for the node that leads `shards`.
[[nodiscard]] read_list narrow_to_shards(read_list request,
                                         std::vector<shard_id> shards);

/// The first rows of `request.shards`. Reads one key of each range in each
/// shard, and then one key and one row for each position. Blocks. Without
/// `index`, a search is empty and incomplete.
[[nodiscard]] list_part load_list_part(storage::state_store& store,
                                       const read_list& request,
                                       search::node_index* index = nullptr);

/// The query's `page`, with the units of all parts.
[[nodiscard]] frame::reply merge_list_parts(const read_list& request,
                                            std::vector<list_part> parts);

} // namespace caucus
