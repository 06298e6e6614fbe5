// Scatter-gather for queries that span several nodes.
#pragma once

#include "actors/services/actor_registry.hpp"
#include "actors/services/leader_table.hpp"

namespace caucus {

/// The router component for multi-shard queries. A query fails with
/// errc::unavailable if any of its shards has no known leader.
class scatter_gather {
public:
  using presence_rows = std::vector<frame::presence_row>;

  /// The arguments must outlive this object.
  scatter_gather(router_actor::pointer self, const actor_registry& actors,
                 const leader_table& leaders)
    : self_(self), actors_(actors), leaders_(leaders) {}

  caf::result<std::vector<user_id>> ask(const find_users& query);
  caf::result<frame::reply> ask(const read_list& query);
  caf::result<std::vector<user_id>> ask(const read_members& query);
  caf::result<std::vector<frame::conv_summary>>
  ask(const read_summaries& query);
  /// If the `sync` query has a cursor (`positions`), skips unavailable shards
  /// instead of failing.
  caf::result<sync_rows> ask(const read_sync& query);
  /// Queries the shard actors rather than the disk readers, because shard
  /// actors hold live presence in memory.
  caf::result<presence_rows> ask(const presence_query& query);

private:
  /// Splits `items` by shard leader, and queries a reader on each of those
  /// nodes. `make` builds the query for one node's items; `merge` combines the
  /// responses.
  template <class Whole, class Part, class Item, class Make, class Merge>
  caf::result<Whole> scatter(const std::vector<Item>& items, Make make,
                             Merge merge);

  router_actor::pointer self_;
  const actor_registry& actors_;
  const leader_table& leaders_;
};

} // namespace caucus
