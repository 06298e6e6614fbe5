// Evaluates health in the background, so that /readyz and /metrics never block.
#include "apps/caucusd/health/health_monitor.hpp"

#include "actors/cluster/diagnosis/diagnosis.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/requests.hpp"
#include "apps/caucusd/health/health_check.hpp"
#include "apps/caucusd/health/measurements.hpp"
#include "model/limits.hpp"
#include "model/limits/health.hpp"
#include "support/watchdog.hpp"

#include <algorithm>

namespace caucus::node {

namespace {

class health_monitor_state : public actor_scoped {
public:
  static inline const char* name = "health_monitor";

  health_monitor_state(health_monitor_actor::pointer self,
                       health_monitor_deps deps)
    : self_(self), deps_(std::move(deps)) {}

  health_monitor_actor::behavior_type make_behavior() {
    self_->send(self_, caf::tick_atom_v);
    return {[this](caf::tick_atom) {
      check_node_regularly().detach();
      await_catch_up().detach();
      report_regularly().detach();
    }};
  }

private:
  /// Waits for no other actor, so a stuck actor cannot hide its symptoms.
  task<> check_node_regularly() {
    auto& services = *deps_.services;
    for (;;) {
      const auto now = mono_now(self_);
      auto measured = add_measurements(deps_.measure(), services, now);
      measured.hanging = watchdog_.find_blocked(
        limits::hang_time / limits::health_sample_interval);
      services.status.problems.set_all(
        "measurements", checker_.update(measured, now, services.now()));
      AWAIT(delay(self_, limits::health_sample_interval));
    }
  }

  task<> await_catch_up() {
    auto& services = *deps_.services;
    cluster::catch_up_watch watch{services.actors.node, deps_.is_empty};
    caf::timespan pause = limits::catch_up_interval;
    while (!services.status.has_caught_up) {
      AWAIT(delay(self_, pause));
      // Poll less and less often, because catching up from Raft snapshots may
      // take hours.
      pause
        = std::min<caf::timespan>(pause + pause / 16, limits::health_interval);
      const auto survey = AWAIT(survey_replicas(self_, services.actors));
      if (const auto map = services.settings.map.get())
        services.status.has_caught_up
          = watch.update(read_readiness_facts(services), survey.find_groups(),
                         *map, mono_now(self_));
    }
    AWAIT(report());
  }

  task<> report_regularly() {
    for (;;) {
      AWAIT(delay(self_, limits::health_interval));
      AWAIT(report());
    }
  }

  task<> report() {
    const auto checked
      = AWAIT_RESULT(check_health(self_, deps_.services, deps_.settings));
    if (checked) // fails until the node has the cluster metadata
      deps_.on_report(checked->health);
  }

  health_monitor_actor::pointer self_;
  health_monitor_deps deps_;
  cluster::node_checker checker_;
  watchdog watchdog_;
};

} // namespace

health_monitor_actor spawn_health_monitor(caf::actor_system& system,
                                          health_monitor_deps deps) {
  return system
    .spawn<health_monitor_actor::stateful_impl<health_monitor_state>>(
      std::move(deps));
}

} // namespace caucus::node
