// Compares the replicas of a shard, and queries the scrubs of other nodes.
#pragma once

#include "actors/runtime/ask.hpp"
#include "actors/services/services.hpp"
#include "model/limits/scrub.hpp"

namespace caucus {

/// Sends a request to the scrubber of this or another node.
template <class Message>
auto ask_scrubber(caf::scheduled_actor* self, const actor_registry& actors,
                  node_id node, Message message) {
  constexpr auto timeout = limits::scrub_response_timeout;
  return node == actors.node
           ? ask(self, actors.scrubber, message, timeout)
           : ask(self, actors.links.find(node), message, timeout);
}

/// Describes an error of `ask_scrubber` or `compare_replicas` for an operator.
[[nodiscard]] std::string describe_scrub_error(const caf::error& why);

struct comparison_job {
  placement_row placed;
  std::uint64_t id = 0; // random, and not 0
  /// The pause after each limits::scrub_step_bytes.
  std::chrono::milliseconds pause{};
};

/// Has all replicas hash the shard at the same log index, and notifies each of
/// its verdict. Returns the nodes whose replica does not agree with a majority.
/// Fails with errc::conflict if it was cancelled and is worth repeating, and
/// with another error if any replica cannot take part.
task<std::vector<node_id>> compare_replicas(caf::scheduled_actor* self,
                                            services_ptr services,
                                            comparison_job job);

} // namespace caucus
