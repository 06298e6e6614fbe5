// Chooses the node that a user's clients should connect to.
#pragma once

#include "model/cluster/cluster.hpp"

namespace caucus {

/// Chooses an active node by rendezvous hashing (Thaler and Ravishankar, 1998),
/// so adding or removing a node moves only that node's users. `usable(node)`
/// returns whether the node can accept clients now. Returns null if no node
/// qualifies.
template <class Usable>
const node_row* route_user(const cluster_map& map, const user_id& user,
                           Usable usable) {
  const node_row* best = nullptr;
  std::uint64_t best_draw = 0;
  for (const auto& row : map.nodes) {
    if (row.state != node_state::active || row.client_url.empty()
        || !usable(row.node))
      continue;
    const auto draw
      = stable_hash(user.value() + '@' + std::to_string(row.node.value()));
    if (best == nullptr || draw > best_draw) {
      best = &row;
      best_draw = draw;
    }
  }
  return best;
}

} // namespace caucus
