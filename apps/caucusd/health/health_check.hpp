// Collects the inputs for the health evaluation in cluster/health/.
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
  admin_response response{};
  /// Without `has_controller`, `response` was built from cached cluster
  /// metadata and the replicas' status.
  cluster::health_facts facts{};
  cluster::health_report health{};
};

/// Sends the admin request `call` to the cluster controller, and queries the
/// status of all replicas. Propagates controller errors, except that
/// `admin_op::list` falls back to cached cluster metadata, if any. With
/// `probes`, each idle shard commits a test write.
task<checked_cluster>
check_health(caf::scheduled_actor* self, services_ptr services,
             std::shared_ptr<const node_settings> settings,
             admin_call call = {}, bool probes = false);

} // namespace caucus::node
