// Reads one node's part of a cross-shard list, and merges the nodes' parts.
#pragma once

#include "actors/messages/list_messages.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus::search {
class node_index;
} // namespace caucus::search

namespace caucus {

/// Whether `request.after` is a well-formed pagination cursor for this list.
[[nodiscard]] bool has_valid_cursor(const read_list& request);

[[nodiscard]] std::vector<shard_id> shards_to_ask(const read_list& request);

/// Returns the sub-request for the node that leads `shards`.
[[nodiscard]] read_list narrow_to_shards(read_list request,
                                         std::vector<shard_id> shards);

/// Reads the next page of rows from `request.shards`. Costs one seek per key
/// range per shard, then one index key and one row per list item. Blocks on
/// disk I/O. If `index` is null, a message search returns an empty page marked
/// `incomplete`.
[[nodiscard]] list_part load_list_part(storage::state_store& store,
                                       const read_list& request,
                                       search::node_index* index = nullptr);

/// A coarse form of a list position, which has the same order.
[[nodiscard]] std::int64_t rank_of(std::string_view position);

/// Returns the rank of the first key of a query for one conversation, if there
/// is one. The list may skip that key's row. Blocks on disk I/O.
template <class Query>
[[nodiscard]] std::optional<std::int64_t>
find_first_rank(storage::state_store& store, const Query& query, reading& work);

/// Merges the nodes' partial results into one page, and sums their rate-limit
/// costs.
[[nodiscard]] frame::reply merge_list_parts(const read_list& request,
                                            std::vector<list_part> parts);

} // namespace caucus
