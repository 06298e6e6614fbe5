// Decides whether a node should receive client traffic, for /readyz.
#pragma once

#include "cluster/health/voters.hpp"
#include "model/cluster/cluster.hpp"
#include "model/time.hpp"

#include <optional>
#include <set>
#include <string>

namespace caucus::cluster {

/// The inputs to the readiness check. All are available locally.
struct readiness_facts {
  std::size_t nodes = 1;         // cluster size, excluding removed nodes
  std::size_t nodes_reached = 1; // includes this node
  std::size_t shards_led = 0;    // shards with a reachable leader
  /// Whether this node has been in contact with the control group's leader
  /// since it started.
  bool has_heard_controller = true;
  bool has_caught_up = true; // see `catch_up_watch`
  bool is_draining = false;
  bool has_low_disk = false;
  std::string quarantine{};      // cause and advice, if the node is quarantined
  bool has_stalled_disk = false; // see limits::disk_stalled
  /// Another active node is reachable, and reports no problem with its disk.
  bool has_healthy_peer = false;
  bool is_healing_paused = false;
};

struct readiness {
  bool is_ready = false;
  /// One human-readable line: why the node is not ready, followed by any
  /// degraded functions.
  std::string limitation{};
};

/// A leaderless shard is reported but does not make the node unready, because
/// no other node could serve that shard either.
[[nodiscard]] readiness evaluate_readiness(const readiness_facts& facts);

/// Tracks a starting node until its replicas have caught up, at which point a
/// rolling update may stop the next node.
class catch_up_watch {
public:
  /// `is_empty` means that the node started without replicas. Only an empty
  /// node waits for newly assigned replicas; otherwise, restarting all nodes
  /// during rebalancing would leave no node ready.
  catch_up_watch(node_id self, bool is_empty)
    : self_(self), is_empty_(is_empty) {}

  /// Processes the latest status of all Raft groups. Returns whether the node
  /// has caught up.
  [[nodiscard]] bool update(const readiness_facts& facts,
                            const group_conditions& groups,
                            const cluster_map& map, mono_ms now);

private:
  node_id self_;
  bool is_empty_;
  std::optional<mono_ms> in_touch_since_;
  /// The Raft groups whose local replica has caught up at least once. Under
  /// load, there may be no single moment at which all groups are up to date.
  std::set<shard_id> caught_up_;
};

} // namespace caucus::cluster
