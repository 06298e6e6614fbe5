// Scatter-gather for queries that span several nodes.
#pragma once

#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Runs multi-shard queries in any actor, with one request per node. A query
/// fails with errc::unavailable if any of its shards has no known leader. The
/// tasks may outlive this object.
class scatter_gather {
public:
  scatter_gather(caf::scheduled_actor* self, const actor_registry& actors)
    : self_(self), actors_(actors) {}

  task<std::vector<user_id>> ask(const find_users& query);
  task<frame::reply> ask(const read_list& query);
  task<std::vector<user_id>> ask(const read_members& query);
  task<std::vector<frame::conv_summary>> ask(const read_summaries& query);
  /// If the `sync` query has a cursor (`positions`), skips unavailable shards
  /// instead of failing.
  task<sync_rows> ask(const read_sync& query);
  /// Skips unavailable shards.
  task<change_summaries> ask(const read_changes& query);

private:
  /// Splits `items` by shard leader, and queries a reader on each of those
  /// nodes. `make` builds the query for one node's items; `merge` combines the
  /// responses.
  template <class Whole, class Part, class Item, class Make, class Merge>
  task<Whole> scatter(const std::vector<Item>& items, Make make, Merge merge);

  caf::scheduled_actor* self_;
  const actor_registry& actors_;
};

template <class Query>
auto ask_leaders(caf::scheduled_actor* self, const actor_registry& actors,
                 const Query& query) {
  return scatter_gather{self, actors}.ask(query);
}

} // namespace caucus
