// Decides whether a node may be stopped while people go on talking.
#pragma once

#include "cluster/health/voters.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

/// Says why `node` must not be stopped now, each reason once. Empty: every
/// group keeps a majority of ready voters without it. If no node is given, that
/// must hold whichever one is stopped.
[[nodiscard]] std::vector<std::string>
find_stop_obstacles(const group_conditions& groups,
                    std::optional<node_id> node);

} // namespace caucus::cluster
