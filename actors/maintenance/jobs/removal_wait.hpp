// Decides how long an operator's purge waits for removals that are under way.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "model/limits/jobs.hpp"

#include <set>

namespace caucus {

/// A sweep deletes text long after the removal was answered, so a purge must
/// start after it. The caller asks all nodes in rounds.
class removal_wait {
public:
  explicit removal_wait(mono_ms now) : since_(now) {}

  /// False: the wait is over. One quiet round is no proof, because a removal
  /// may pass from a shard that is read late to one that was read early.
  [[nodiscard]] bool begin_round(mono_ms now) {
    if (quiet_rounds_ == 2 || now - since_ >= in_ms(limits::purge_removal_wait))
      return false;
    ++quiet_rounds_;
    sweeping_.clear();
    return true;
  }

  void heard(node_id node, const node_jobs& answer) {
    if (!answer.has_sweeps)
      return;
    quiet_rounds_ = 0;
    sweeping_.insert(node);
  }

  /// A node is not done if the purge has started before its sweeps ended.
  void amend(purge_report& report) const {
    for (auto& row : report.nodes)
      if (row.outcome == purge_outcome::done && sweeping_.contains(row.node))
        row = {row.node, purge_outcome::failed,
               "an account deletion was still in progress: purge again"};
  }

private:
  mono_ms since_;
  int quiet_rounds_ = 0;       // in a row, with the current one
  std::set<node_id> sweeping_; // in the last round
};

} // namespace caucus
