// Decides whether one node should get clients: the answer to /readyz.
#pragma once

#include "cluster/health/voters.hpp"
#include "model/cluster/cluster.hpp"
#include "model/time.hpp"

#include <optional>
#include <set>
#include <string>

namespace caucus::cluster {

/// What a node knows without asking anybody.
struct readiness_facts {
  std::size_t nodes = 1;            // that are not removed, with this one
  std::size_t nodes_reached = 1;    // with this one
  std::size_t shards_led = 0;       // by nodes that it reaches
  bool has_heard_controller = true; // since its start
  bool has_caught_up = true;        // see `catch_up_watch`
  bool is_draining = false;
  bool has_low_disk = false;
  std::string quarantine{};      // its cause and what to do; empty: none
  bool has_stalled_disk = false; // see limits::disk_stalled
  /// Another active node is reachable, and reports no problem with its disk.
  bool has_healthy_peer = false;
  bool has_stalled_log = false; // logins and audited commands wait for it
};

struct readiness {
  bool is_ready = false;
  /// Why it is not ready, then what it cannot do: one line for people.
  std::string limitation{};
};

/// A shard without a leader is only a limitation: no other node could serve it.
[[nodiscard]] readiness evaluate_readiness(const readiness_facts& facts);

/// Follows a node from its start until its groups can count on it, so that a
/// rolling update may stop the next node.
class catch_up_watch {
public:
  /// `is_empty`: the node has started without a replica. Only such a node waits
  /// for new ones, or a restart of all nodes during a move would leave none
  /// ready.
  catch_up_watch(node_id self, bool is_empty)
    : self_(self), is_empty_(is_empty) {}

  /// Takes a new survey. Returns whether the node has caught up.
  [[nodiscard]] bool update(const readiness_facts& facts,
                            const group_conditions& groups,
                            const cluster_map& map, mono_ms now);

private:
  node_id self_;
  bool is_empty_;
  std::optional<mono_ms> in_touch_since_;
  /// Under load, there may be no moment at which all groups are up to date.
  std::set<shard_id> caught_up_;
};

} // namespace caucus::cluster
