// Delays an operator-requested purge, which erases deleted data from disk,
// until account deletions have finished.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "model/limits/jobs.hpp"

#include <set>

namespace caucus {

/// Deleting an account erases its messages in the background, and a purge must
/// wait for that to finish. The caller polls all nodes for unfinished
/// deletions, in rounds.
class removal_wait {
public:
  explicit removal_wait(mono_ms now) : since_(now) {}

  /// Starts a round of polling the nodes, or returns false if all account
  /// deletions have finished or the wait timed out. Two consecutive rounds must
  /// find none, because a deletion can move from a shard not yet polled to a
  /// shard already polled.
  [[nodiscard]] bool begin_round(mono_ms now) {
    if (quiet_rounds_ == 2 || now - since_ >= in_ms(limits::purge_removal_wait))
      return false;
    ++quiet_rounds_;
    sweeping_.clear();
    return true;
  }

  void heard(node_id node, const node_jobs& response) {
    if (!response.has_sweeps)
      return;
    quiet_rounds_ = 0;
    sweeping_.insert(node);
  }

  /// Marks a node as failed if it was still deleting accounts when the purge
  /// began.
  void amend(purge_report& report) const {
    for (auto& row : report.nodes)
      if (row.outcome == purge_outcome::done && sweeping_.contains(row.node))
        row = {row.node, purge_outcome::failed,
               "an account deletion was still in progress: purge again"};
  }

private:
  mono_ms since_;
  int quiet_rounds_ = 0;       // consecutive, including the current round
  std::set<node_id> sweeping_; // nodes that were busy in the last round
};

} // namespace caucus
