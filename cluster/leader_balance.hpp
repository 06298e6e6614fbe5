// Decides when to transfer leadership to a Raft group's preferred leader.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <cstdint>
#include <map>

namespace caucus::cluster {

/// Leadership is transferred immediately, except in two cases, which delay the
/// transfer by limits::leader_settle to prevent flapping:
///
/// - The target node has just reconnected. It may fail again, or may not yet
///   have connections to all other nodes.
/// - This node has already tried to transfer this Raft group under the same
///   cluster map version. Either that transfer failed, or the target's map
///   differs.
class leader_balance {
public:
  void link_changed(node_id peer, bool up, mono_ms now) {
    if (!up)
      return;
    const bool has_returned = steady_at_.contains(peer);
    steady_at_[peer] = has_returned ? now + in_ms(limits::leader_settle) : now;
  }

  /// Whether the Raft group's leadership may move to the node `to` now. The
  /// caller must have checked that `to` is reachable.
  [[nodiscard]] bool may_transfer(shard_id group, node_id to,
                                  std::uint64_t map_version,
                                  mono_ms now) const {
    const auto link = steady_at_.find(to);
    const auto last = tries_.find(group);
    return link != steady_at_.end() && now >= link->second
           && (last == tries_.end() || last->second.map_version != map_version
               || now - last->second.at >= in_ms(limits::leader_settle));
  }

  void note_transfer(shard_id group, std::uint64_t map_version, mono_ms now) {
    tries_[group] = {map_version, now};
  }

private:
  struct attempt {
    std::uint64_t map_version = 0;
    mono_ms at = 0;
  };

  std::map<node_id, mono_ms> steady_at_;
  std::map<shard_id, attempt> tries_;
};

} // namespace caucus::cluster
