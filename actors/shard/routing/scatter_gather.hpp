// Asks several nodes for their parts of an answer.
#pragma once

#include "actors/services/actor_registry.hpp"
#include "actors/services/leader_table.hpp"

namespace caucus {

/// The part of the router that answers questions about many shards. Each fails
/// with errc::unavailable if one of its shards has no known leader.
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
  /// With `positions`, leaves out such shards instead.
  caf::result<sync_rows> ask(const read_sync& query);
  /// Asks the shards, not the readers: only a shard knows who is connected.
  caf::result<presence_rows> ask(const presence_query& query);

private:
  /// Splits `items` between the nodes that lead their shards, and asks a reader
  /// on each. `make` makes the query for some items, `merge` the whole answer.
  template <class Whole, class Part, class Item, class Make, class Merge>
  caf::result<Whole> scatter(const std::vector<Item>& items, Make make,
                             Merge merge);

  router_actor::pointer self_;
  const actor_registry& actors_;
  const leader_table& leaders_;
};

} // namespace caucus
