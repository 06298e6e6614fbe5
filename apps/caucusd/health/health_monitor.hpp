// Evaluates health in the background, so that /readyz and /metrics never block.
#pragma once

#include "actors/services/services.hpp"
#include "apps/caucusd/settings/node_settings.hpp"
#include "cluster/health/health.hpp"
#include "cluster/health/node_checker.hpp"

#include <functional>
#include <memory>

namespace caucus::node {

struct health_monitor_deps {
  services_ptr services;
  std::shared_ptr<const node_settings> settings;
  bool is_empty = false; // the node has started without a replica
  std::function<void(const cluster::health_report&)> on_report;
  /// Returns the measurements that are not in `services`.
  std::function<cluster::node_measurements()> measure;
};

using health_monitor_actor = caf::typed_actor<
  // INTERNAL: starts monitoring.
  caf::result<void>(caf::tick_atom)>;

/// Spawns the actor that sets `node_status::has_caught_up` once this node's
/// replicas are up to date. It evaluates cluster health then, and every
/// limits::health_interval. It also keeps the node's own checks in
/// `node_status::problems` up to date. `services` must be fully initialised.
health_monitor_actor spawn_health_monitor(caf::actor_system& system,
                                          health_monitor_deps deps);

} // namespace caucus::node
