// State shared by the controller's components.
#pragma once

#include "actors/cluster/control/controller.hpp"
#include "actors/cluster/control/node_reports.hpp"
#include "actors/services/requests.hpp"
#include "cluster/version_rules.hpp"

namespace caucus {

/// The controller's interface for its components. Use only on the actor's
/// thread.
class controller_core : public actor_scoped {
public:
  controller_core(controller_actor::pointer self, controller_deps deps)
    : self_(self), deps_(std::move(deps)), map_(deps_.kept) {}
  virtual ~controller_core() = default;

  controller_actor::pointer self() const { return self_; }
  const controller_deps& deps() const { return deps_; }
  node_services& services() const { return *deps_.services; }
  const cluster_map& map() const { return map_; }
  const node_reports& reports() const { return reports_; }
  const lag_table& lags() const { return lags_; }
  bool is_up(node_id node) const { return services().actors.reaches(node); }
  virtual cluster::node_formats reported_formats() const = 0;

  /// Commits a change to the cluster metadata, then refreshes `map()`. The task
  /// never fails; errors are returned in the result.
  virtual task<apply_result> write(command change) = 0;

  /// Adopts a cluster map if it is newer than the current map.
  virtual void take_map(const cluster_map& heard) = 0;

  /// Stops this node, because it was removed from the cluster.
  virtual void leave_cluster() = 0;

  /// Plans shard placement on the next tick, without waiting for the usual
  /// interval.
  void plan_soon() { plan_at_ = 0; }

protected:
  controller_actor::pointer self_;
  controller_deps deps_;
  cluster_map map_;      // the latest known map
  node_reports reports_; // includes this node's own report
  lag_table lags_;
  mono_ms plan_at_ = 0;
};

} // namespace caucus
