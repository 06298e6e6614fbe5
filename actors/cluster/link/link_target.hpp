// Finds the local target actor for a message from another node.
#pragma once

#include "actors/services/actor_registry.hpp"

#include <optional>

namespace caucus {

/// Where to deliver a message from a peer: to one local actor, or to all of
/// this node's relay actors. See link_actor.
struct link_target {
  caf::strong_actor_ptr one; // null if there is none, or with `relays`
  bool relays = false;
};

/// Returns the local recipient. No message except link_forward is passed on to
/// a further node.
[[nodiscard]] link_target target_of(const actor_registry& actors,
                                    const caf::message& message);

/// If `message` is a client command that may be retried at a new leader before
/// the former leader has responded, returns the shard that it is for.
[[nodiscard]] std::optional<shard_id>
find_early_retry_shard(const caf::message& message);

} // namespace caucus
