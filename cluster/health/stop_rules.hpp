// Decides whether a node can be stopped without an outage.
#pragma once

#include "cluster/health/health.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// Returns the distinct reasons why `node` must not be stopped now. The result
/// is empty if every Raft group keeps a quorum of reliable voters without the
/// node, and no failing check forbids a stop. If no node is given, checks that
/// any one node can be stopped.
[[nodiscard]] std::vector<std::string>
find_stop_obstacles(const health_facts& facts, std::optional<node_id> node);

} // namespace caucus::cluster
