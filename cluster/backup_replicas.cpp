// Selects the most up-to-date replica of each Raft group for a backup.
#include "cluster/backup_replicas.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus::cluster {

std::vector<best_copy>
best_copies(const std::vector<std::vector<raft_group_copy>>& copies) {
  struct terms {
    log_term newest; // highest term of any replica
    log_term led;    // highest term of a leader; 0 if there is none
  };
  std::vector<best_copy> found(limits::raft_group_count);
  std::vector<terms> seen(limits::raft_group_count);
  for (std::size_t i = 0; i < copies.size(); ++i)
    for (const auto& copy : copies[i]) {
      const auto at = copy.shard.value();
      if (at >= found.size())
        continue;
      seen[at].newest = std::max(seen[at].newest, copy.term);
      if (copy.leads)
        seen[at].led = std::max(seen[at].led, copy.term);
      if (copy.applied > found[at].applied) {
        found[at].applied = copy.applied;
        found[at].from = i;
      }
    }
  for (std::size_t i = 0; i < found.size(); ++i)
    found[i].current
      = seen[i].led != log_term{} && seen[i].led == seen[i].newest;
  return found;
}

} // namespace caucus::cluster
