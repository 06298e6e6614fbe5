// Chooses the replica from which to recover a Raft group that lost its quorum.
#include "cluster/newest_log.hpp"

#include <algorithm>
#include <tuple>

namespace caucus::cluster {

std::optional<std::size_t> find_newest_log(std::span<const log_tail> logs) {
  const auto committed = std::ranges::max_element(logs, {}, &log_tail::applied);
  std::optional<std::size_t> newest;
  std::tuple newest_end{log_term{}, log_index{}, true};
  for (std::size_t i = 0; i < logs.size(); ++i) {
    const auto last = logs[i].last_index();
    // Skip a Raft log that lacks an entry which some replica has applied.
    // Without a quorum, a higher last term does not prove that a log has all
    // committed entries (Raft, figure 8).
    if (last < committed->applied
        || logs[i].term_at(committed->applied) != committed->applied_term)
      continue;
    if (const std::tuple end{logs[i].term_at(last), last, !logs[i].is_damaged};
        end > newest_end) {
      newest = i;
      newest_end = end;
    }
  }
  return newest;
}

} // namespace caucus::cluster
