// Reads the counters and gauges that a node's own health checks evaluate.
#pragma once

#include "actors/services/services.hpp"
#include "cluster/health/node_checker.hpp"

namespace caucus::node {

/// Completes `measured` with the values in `services`. Never blocks.
[[nodiscard]] cluster::node_measurements
add_measurements(cluster::node_measurements measured,
                 const node_services& services, mono_ms now);

} // namespace caucus::node
