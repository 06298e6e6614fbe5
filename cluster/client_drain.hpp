// Disconnects the clients of a draining node in small batches, so that their
// reconnects do not overload the other nodes.
#pragma once

#include "model/limits.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>

namespace caucus::cluster {

/// The node's current state, as input to `client_drain`.
struct drain_facts {
  bool draining = false; // the cluster map lists this node as `draining`
  std::size_t leaders = 0;
  std::size_t connections = 0;
};

/// Spreads client disconnects over limits::drain_spread, starting when the node
/// no longer leads any shard. Clients that connect later are disconnected too.
class client_drain {
public:
  /// Returns how many clients to disconnect now. Call it every
  /// limits::control_tick.
  [[nodiscard]] std::size_t next(const drain_facts& facts, mono_ms now) {
    if (!facts.draining) {
      began_.reset();
      gone_ = false;
      return 0;
    }
    if (!began_) {
      if (facts.leaders > 0)
        return 0;
      began_ = start{now, facts.connections};
    }
    if (facts.connections == 0
        || now - began_->at >= in_ms(limits::client_drain_timeout))
      gone_ = true;
    constexpr std::size_t steps = limits::drain_spread / limits::control_tick;
    const auto share = (began_->connections + steps - 1) / steps;
    return std::min(std::max<std::size_t>(share, 1), facts.connections);
  }

  /// True if all clients have left, or limits::client_drain_timeout has passed.
  [[nodiscard]] bool gone() const noexcept { return gone_; }

private:
  struct start {
    mono_ms at = 0;
    std::size_t connections = 0;
  };

  std::optional<start> began_;
  bool gone_ = false;
};

} // namespace caucus::cluster
