// Finds the next step from a group's members to those that the map wants.
#pragma once

#include "model/cluster/cluster.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <vector>

namespace caucus::cluster {

/// A member of a Raft group, as its leader knows it.
struct raft_group_member {
  replica_id id{};
  bool voter = false;
  log_index match{}; // certainly on its disk up to here; 0: unknown

  bool operator==(const raft_group_member&) const = default;
};

/// A group, as its leader sees it.
struct raft_group_view {
  replica_id self{};
  std::vector<raft_group_member> members{};
  log_index last{};
  log_index commit{};
};

/// What the decision needs besides the group itself.
struct step_facts {
  const cluster_map& map;
  /// Nodes that should hold the group; the first one should lead. Not empty.
  std::span<const node_id> wanted;
  std::function<bool(node_id)> reachable;
  /// Replicas that other nodes have created at this leader's request.
  const std::map<node_id, replica_id>& opened;
  /// Whether a reachable node is fit to lead. Empty: all nodes are.
  std::function<bool(node_id)> may_lead{};
};

struct step {
  enum class kind : std::uint8_t {
    settled,     // the group has the members that it should have
    blocked,     // the next step needs a node that cannot be reached
    catching_up, // a standby is still copying the data
    open,        // create a replica on `node`
    /// Propose `members`, which differ from the current ones in one place.
    change,
    transfer, // hand leadership to `to`, because this node should not lead
  };
  kind action = kind::settled;
  node_id node{};
  std::vector<raft_group_member> members{};
  replica_id to{};
};

/// Finds the next step. New replicas join as standbys, and become voters when
/// they have nearly all entries. An unwanted member leaves:
///
/// - at once if it is a standby, or its node was removed from the cluster;
/// - if it does not answer, when its successor has nearly all entries. It would
///   only raise the quorum;
/// - otherwise when its successor votes (Ongaro, 4.4) and all voters answer.
///
/// The Raft guards (cluster/raft/guards.hpp) may still refuse a step.
[[nodiscard]] step next_step(const raft_group_view& group,
                             const step_facts& facts);

/// Picks the next leader: the first voter in `wanted` that is reachable, fit to
/// lead, and has all committed entries. 0 if only `self` qualifies.
[[nodiscard]] replica_id successor(const raft_group_view& group,
                                   const step_facts& facts);

} // namespace caucus::cluster
