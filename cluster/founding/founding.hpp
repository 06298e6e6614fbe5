// Decides whether an empty node waits, joins a cluster, or founds one with
// others (docs/internals/decisions/0103-nodes-found-a-cluster-together.md).
#pragma once

#include "cluster/founding/greeting.hpp"
#include "model/time.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

struct founding_step {
  enum class kind {
    wait,
    join,      // ask a member for a number
    take_seat, // become a member as the proposal of the node's vote says
  };
  kind action = kind::wait;
  /// What the node waits for, to follow "waiting for".
  std::string awaited{};
};

/// The node's row in the charter's map. Null: it has no seat.
[[nodiscard]] const node_row* find_seat(const charter& charter,
                                        std::uint64_t folder);

/// Single-decree Paxos about the charter. A quorum is ALL voters in sight, and
/// at least the expected number. Nodes send no proposals: each one reads the
/// votes of the others, in rounds, and changes only its own.
class founding {
public:
  /// Gives a new charter its cluster id, its secret and its settings.
  using charter_completer = std::function<void(charter&)>;

  /// The node does not vote before `listen_until`, so that discovery has time.
  founding(mono_ms listen_until, charter_completer complete);

  /// Takes the answers to one round of greetings, which began at `now`. Answers
  /// to earlier rounds must be dropped. `has_silent_node`: a node has passed
  /// the handshake but not answered, so it may be a member. May change
  /// `self.vote`.
  [[nodiscard]] founding_step end_round(greeting& self,
                                        const std::vector<greeting>& answers,
                                        bool has_silent_node, mono_ms now);

private:
  using voter_map = std::map<std::uint64_t, greeting>; // by folder

  struct sighting {
    std::string address;
    mono_ms remembered_until = 0;
  };

  std::string find_missing(const std::vector<greeting>& answers, mono_ms now);
  founding_step cast_vote(founding_vote& own, const voter_map& voters,
                          mono_ms now);
  [[nodiscard]] charter draft_charter(const voter_map& voters) const;

  mono_ms listen_until_;
  charter_completer complete_;
  std::map<std::uint64_t, sighting> seen_; // by folder
  /// Since when most seats of the newest charter are out of sight.
  std::optional<mono_ms> seats_lost_since_;
};

} // namespace caucus::cluster
