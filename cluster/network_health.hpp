// Decides whether a node's network is healthy enough to lead shards.
#pragma once

#include "cluster/hysteresis.hpp"
#include "cluster/link_latency.hpp"
#include "model/limits/links.hpp"

#include <cstdint>

namespace caucus::cluster {

/// Both ends see a slow link, so one link cannot show which node is at fault.
/// A node's round trip is therefore the median of its links, which is the time
/// that it needs to reach a quorum. Its network is slow if that time exceeds
/// the best peer's by limits::network_slow. The best node is never slow.
///
/// Likewise, a node's network is lossy if most of its links lose packets, and
/// those of some peer do not.
class network_health {
public:
  void look(const link_latencies& links, mono_ms now);

  /// In microseconds. 0 if no link has been measured.
  [[nodiscard]] std::int64_t round_trip_us() const noexcept {
    return round_trip_us_;
  }

  [[nodiscard]] bool is_slow() const noexcept { return slow_.is_active(); }

  /// Whether a link is slow although neither of its ends is: only that pair is
  /// affected, or all nodes are. Moving leaders would not help.
  [[nodiscard]] bool has_slow_link() const noexcept {
    return slow_link_.is_active();
  }

  /// Whether most of this node's links lose packets. Peers compare this.
  [[nodiscard]] bool has_mostly_lossy_links() const noexcept {
    return has_mostly_lossy_links_;
  }
  [[nodiscard]] bool is_lossy() const noexcept { return lossy_.is_active(); }
  /// The counterpart of `has_slow_link`.
  [[nodiscard]] bool has_lossy_link() const noexcept {
    return lossy_link_.is_active();
  }

  [[nodiscard]] bool may_lead() const noexcept {
    return !is_slow() && !is_lossy();
  }

private:
  void look_at_loss(const link_latencies& links, mono_ms now);

  bool has_mostly_lossy_links_ = false;
  hysteresis lossy_{limits::network_slow_time};
  hysteresis lossy_link_{limits::slow_link_time};
  std::int64_t round_trip_us_ = 0;
  hysteresis slow_{limits::network_slow_time};
  hysteresis slow_link_{limits::slow_link_time};
};

} // namespace caucus::cluster
