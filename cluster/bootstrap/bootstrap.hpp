// Decides whether an empty node waits, joins a cluster, or founds one with
// others (docs/internals/decisions/0103-nodes-found-a-cluster-together.md).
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
    join,          // ask a member for a number
    found_cluster, // become a member as the proposal of the node's vote says
  };
  kind action = kind::wait;
  /// What the node waits for, to follow "waiting for".
  std::string awaited{};
};

/// The node's row in the first map. Null: it is no initial member.
[[nodiscard]] const node_row*
find_initial_member(const initial_cluster& initial, std::uint64_t folder);

/// Single-decree Paxos about the initial cluster. A quorum is ALL voters in
/// sight, and at least the expected number. Nodes send no proposals: each one
/// reads the votes of the others, in rounds, and changes only its own.
class bootstrap {
public:
  /// Gives a new proposal its cluster id, its secret and its settings.
  using proposal_completer = std::function<void(initial_cluster&)>;

  /// The node does not vote before `listen_until`, so that discovery has time.
  bootstrap(mono_ms listen_until, proposal_completer complete);

  /// Takes the answers to one round of greetings, which began at `now`. Answers
  /// to earlier rounds must be dropped. `has_silent_node`: a node has passed
  /// the handshake but not answered, so it may be a member. May change
  /// `self.vote`.
  [[nodiscard]] bootstrap_step end_round(greeting& self,
                                         const std::vector<greeting>& answers,
                                         bool has_silent_node, mono_ms now);

private:
  using voter_map = std::map<std::uint64_t, greeting>; // by folder

  struct sighting {
    std::string address;
    mono_ms remembered_until = 0;
  };

  std::string find_missing(const std::vector<greeting>& answers, mono_ms now);
  bootstrap_step cast_vote(founding_vote& own, const voter_map& voters,
                           mono_ms now);
  [[nodiscard]] initial_cluster draft_proposal(const voter_map& voters) const;

  mono_ms listen_until_;
  proposal_completer complete_;
  std::map<std::uint64_t, sighting> seen_; // by folder
  /// Since when most initial members of the newest proposal are out of sight.
  std::optional<mono_ms> majority_lost_since_;
};

} // namespace caucus::cluster
