// Computes the next membership change that moves a Raft group towards its
// planned placement.
#pragma once

#include "model/cluster/cluster.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <vector>

namespace caucus::cluster {

/// The leader's view of one Raft group member.
struct raft_group_member {
  replica_id id{};
  bool voter = false;
  log_index match{}; // last index known to be on its disk; 0 if unknown

  bool operator==(const raft_group_member&) const = default;
};

/// The leader's view of its Raft group.
struct raft_group_view {
  replica_id self{};
  std::vector<raft_group_member> members{};
  log_index last{};
  log_index commit{};
};

/// The inputs to `next_step` other than the Raft group itself.
struct step_facts {
  const cluster_map& map;
  /// The nodes that should host the Raft group, with the preferred leader
  /// first. Never empty.
  std::span<const node_id> wanted;
  std::function<bool(node_id)> reachable;
  /// Replicas that other nodes have created at this leader's request.
  const std::map<node_id, replica_id>& opened;
  /// Whether a reachable node is healthy enough to lead. If unset, all are.
  std::function<bool(node_id)> may_lead{};
};

struct step {
  enum class kind : std::uint8_t {
    settled,     // the membership matches the placement
    blocked,     // the next step needs a node that cannot be reached
    catching_up, // a standby (non-voter) is still copying the data
    open,        // create a replica on `node`
    /// Propose `members` as the new Raft configuration. It adds, removes or
    /// promotes exactly one member.
    change,
    transfer, // transfer leadership to `to`: this node should not lead
  };
  kind action = kind::settled;
  node_id node{};
  std::vector<raft_group_member> members{};
  replica_id to{};
};

/// Returns the next step. New replicas join as standbys (non-voters), and are
/// promoted when they have nearly caught up. A surplus member is removed:
///
/// - immediately, if it is a standby or its node was removed from the cluster;
/// - if it is unreachable, once its replacement has nearly caught up, because a
///   dead voter only increases the quorum size;
/// - otherwise, once its replacement is a voter (Ongaro, 4.4) and all voters
///   are reachable.
///
/// The checks in cluster/raft/guards.hpp may still reject a step.
[[nodiscard]] step next_step(const raft_group_view& group,
                             const step_facts& facts);

/// Picks the next leader: the first other voter in `wanted` that is reachable,
/// healthy, and has all committed entries. Returns 0 if there is none.
[[nodiscard]] replica_id successor(const raft_group_view& group,
                                   const step_facts& facts);

} // namespace caucus::cluster
