// Moves replicas to the nodes that the cluster map assigns them to.
#pragma once

#include "actors/services/services.hpp"

namespace caucus {

/// Rebalances the Raft groups that this node leads. Polls each local replica
/// once per second, or on every tick during a move. Each group advances one
/// step at a time, as chosen by the logic in cluster/. Steps are idempotent and
/// not persisted: a new leader derives the progress from the group's state.
///
/// The leader's rebalancer also creates and deletes replicas on other nodes. A
/// returning node may hold an orphaned replica that its group has dropped, so
/// the rebalancer checks non-member nodes for orphans. Runs in the actor pool.
///
/// `kept` is the cluster map from the previous run. `seed` seeds the retry
/// jitter.
[[nodiscard]] rebalancer_actor spawn_rebalancer(caf::actor_system& system,
                                                services_ptr services,
                                                cluster_map kept,
                                                std::uint32_t seed);

} // namespace caucus
