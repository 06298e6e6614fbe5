// Compares this node's wall clock with the clocks of its peers.
#pragma once

#include "model/ids.hpp"
#include "model/limits/retention.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <map>
#include <mutex>
#include <vector>

namespace caucus {

/// Updated by the heartbeats of the cluster links. Thread safe.
class peer_clocks {
public:
  /// Records that the peer's clock is `offset` ahead of this node's clock.
  void put(node_id peer, unix_ms offset) {
    std::lock_guard lock{mutex_};
    offsets_[peer] = offset;
    update_correction();
  }

  void drop(node_id peer) {
    std::lock_guard lock{mutex_};
    offsets_.erase(peer);
    update_correction();
  }

  /// What to add to this node's clock to get the median of all clocks, or 0
  /// within limits::clock_skew_max. In a tie the earlier clock wins, because it
  /// deletes less data.
  [[nodiscard]] unix_ms correction() const noexcept { return correction_; }

private:
  void update_correction() {
    std::vector<unix_ms> all{0};
    for (const auto& entry : offsets_)
      all.push_back(entry.second);
    std::ranges::sort(all);
    const auto median = all[(all.size() - 1) / 2];
    correction_ = std::abs(median) > in_ms(limits::clock_skew_max) ? median : 0;
  }

  std::mutex mutex_;
  std::map<node_id, unix_ms> offsets_;
  std::atomic<unix_ms> correction_{0};
};

} // namespace caucus
