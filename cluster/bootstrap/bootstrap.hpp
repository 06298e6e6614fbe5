// Decides whether an empty node waits, joins a cluster, or bootstraps a new
// cluster with other nodes
// (docs/internals/decisions/0103-bootstrap-and-self-healing.md).
#pragma once

#include "cluster/bootstrap/greeting.hpp"
#include "model/time.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

struct bootstrap_step {
  enum class kind {
    wait,
    join,              // request a node id from a cluster member
    bootstrap_cluster, // become an initial member of the accepted proposal
  };
  kind action = kind::wait;
  /// Status text that completes the phrase "waiting for ...".
  std::string awaited{};
  std::string missing{}; // the address of the awaited node, if it is known
};

/// Returns the initial member whose data directory has the id `directory_id`,
/// or null if there is none.
[[nodiscard]] const node_row*
find_initial_member(const initial_cluster& initial, std::uint64_t directory_id);

/// Agrees on the initial cluster with single-decree Paxos. A quorum is ALL
/// reachable voters, and at least `--bootstrap-expect` of them. The protocol is
/// pull-based: in each round, a node reads the other nodes' votes and updates
/// only its own.
class bootstrap {
public:
  /// Fills in the cluster id, signing key and settings of a newly proposed
  /// cluster.
  using proposal_completer = std::function<void(initial_cluster&)>;

  /// The node does not vote before `listen_until`, which gives discovery time
  /// to find an existing cluster.
  bootstrap(mono_ms listen_until, proposal_completer complete);

  /// Processes the responses to the discovery round that began at `now`, and
  /// may update `self.vote`. The caller must drop responses to earlier rounds.
  /// `has_silent_node` means that a node completed the handshake but did not
  /// respond; such a node may belong to an existing cluster.
  [[nodiscard]] bootstrap_step end_round(greeting& self,
                                         const std::vector<greeting>& responses,
                                         bool has_silent_node, mono_ms now);

private:
  /// The discovery messages of the nodes that vote in the bootstrap, keyed by
  /// the id of each node's data directory.
  using voter_map = std::map<std::uint64_t, greeting>;

  struct sighting {
    std::string address;
    mono_ms remembered_until = 0;
  };

  std::string find_missing(const std::vector<greeting>& responses, mono_ms now);
  bootstrap_step cast_vote(bootstrap_vote& own, const voter_map& voters,
                           mono_ms now);
  [[nodiscard]] initial_cluster new_proposal(const voter_map& voters) const;

  mono_ms listen_until_;
  proposal_completer complete_;
  std::map<std::uint64_t, sighting> seen_; // by data directory id
  /// The time since which the most recently proposed cluster has had too few
  /// reachable nodes for a quorum.
  std::optional<mono_ms> majority_lost_since_;
};

} // namespace caucus::cluster
