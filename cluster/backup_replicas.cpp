// Selects the most up-to-date replica of each Raft group for a backup.
#include "cluster/backup_replicas.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus::cluster {

std::vector<best_copy>
best_copies(const std::vector<std::vector<raft_group_copy>>& copies) {
  struct replicas {
    log_term newest;        // highest term of any replica
    log_term led;           // highest term of a leader; 0 if there is none
    log_index applied;      // highest applied index of any replica
    bool is_intact = false; // the replica picked so far is not damaged
  };
  std::vector<best_copy> found(limits::raft_group_count);
  std::vector<replicas> seen(limits::raft_group_count);
  for (std::size_t i = 0; i < copies.size(); ++i)
    for (const auto& copy : copies[i]) {
      const auto at = copy.shard.value();
      if (at >= found.size())
        continue;
      seen[at].newest = std::max(seen[at].newest, copy.term);
      if (copy.leads)
        seen[at].led = std::max(seen[at].led, copy.term);
      seen[at].applied = std::max(seen[at].applied, copy.applied);
      if (copy.applied != log_index{}
          && std::pair{!copy.is_damaged, copy.applied}
               > std::pair{seen[at].is_intact, found[at].applied}) {
        seen[at].is_intact = !copy.is_damaged;
        found[at].applied = copy.applied;
        found[at].from = i;
      }
    }
  for (std::size_t i = 0; i < found.size(); ++i)
    found[i].current = seen[i].led != log_term{}
                       && seen[i].led == seen[i].newest
                       && found[i].applied == seen[i].applied;
  return found;
}

} // namespace caucus::cluster
