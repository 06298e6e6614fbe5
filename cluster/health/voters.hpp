// The voters of a Raft group, and how many of them may fail.
#pragma once

#include "model/conversations/message.hpp"
#include "model/ids.hpp"

#include <algorithm>
#include <vector>

namespace caucus::cluster {

enum class voter_state : std::uint8_t {
  ready, // follows the leader, and lags by less than limits::replica_lag_max
  down,
  behind,
  low_disk,
  last = low_disk
};

[[nodiscard]] constexpr std::string_view to_string(voter_state state) noexcept {
  return name_in({"ready", "down", "behind", "low_disk"}, state);
}

struct voter_condition {
  node_id node{};
  voter_state state = voter_state::ready;
  /// True if the voter lags or its Raft group is stalled, and the voter's node
  /// reports slow disk writes.
  bool waits_for_disk = false;
  /// The voter works, but a quorum cannot depend on it: see `stop_effect`.
  bool is_discounted = false;

  /// Whether the voter counts towards the fault tolerance.
  [[nodiscard]] bool is_reliable() const {
    return state == voter_state::ready && !is_discounted;
  }
};

using raft_group_voters = std::vector<voter_condition>;

struct group_condition {
  raft_group_voters voters{}; // empty if no replica responds
  bool has_leader = true;     // without a leader, no voter counts as ready
  /// The leader has not completed a write within limits::replica_lag_max.
  bool is_stalled = false;
  bool has_full_leader = false; // the leader's disk is full, so sends fail

  [[nodiscard]] std::ptrdiff_t count(voter_state state) const {
    return std::ranges::count(voters, state, &voter_condition::state);
  }

  /// Counts the reliable voters in excess of a quorum. May be negative.
  [[nodiscard]] std::ptrdiff_t count_spare() const {
    if (is_stalled)
      return -1;
    return std::ranges::count_if(voters, &voter_condition::is_reliable)
           - (std::ssize(voters) / 2 + 1);
  }

  /// Whether so many voters are down that no leader can be elected.
  [[nodiscard]] bool has_lost_quorum() const {
    return 2 * count(voter_state::down) >= std::ssize(voters);
  }

  /// Returns null if the node is not a voter in this Raft group.
  [[nodiscard]] const voter_condition* find_voter(node_id node) const {
    const auto found = std::ranges::find(voters, node, &voter_condition::node);
    return found == voters.end() ? nullptr : &*found;
  }
};

/// Indexed by shard id, with the control group last.
using group_conditions = std::vector<group_condition>;

} // namespace caucus::cluster
