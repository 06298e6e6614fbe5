// Gathers the facts that cluster/health/ judges.
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/services.hpp"
#include "apps/caucusd/settings/node_settings.hpp"
#include "cluster/health/health.hpp"
#include "cluster/health/readiness.hpp"

#include <memory>

namespace caucus::node {

/// Thread safe, cheap.
[[nodiscard]] cluster::readiness_facts
read_readiness_facts(const node_services& services);

struct checked_cluster {
  admin_answer answer{};
  /// False: `answer` has only what this node's map and the replicas tell.
  bool has_controller = true;
  cluster::health_report health{};
};

/// Sends `call` to the controller, and surveys all replicas. Fails as the
/// controller does, but a plain `list` fails only if this node has no map.
task<checked_cluster>
check_health(caf::scheduled_actor* self, services_ptr services,
             std::shared_ptr<const node_settings> settings,
             admin_call call = {});

} // namespace caucus::node
