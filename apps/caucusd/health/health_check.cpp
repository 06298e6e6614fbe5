// Collects the inputs for the health evaluation in cluster/health/.
#include "apps/caucusd/health/health_check.hpp"

#include "actors/cluster/diagnosis/diagnosis.hpp"
#include "actors/services/audit_steps.hpp"
#include "actors/services/requests.hpp"
#include "apps/caucusd/api/handlers.hpp"
#include "apps/caucusd/log.hpp"
#include "cluster/map_rules.hpp"
#include "model/limits.hpp"

namespace caucus::node {

namespace {

admin_response respond_without_controller(const node_services& services,
                                          const cluster_map& map,
                                          const replica_survey& survey) {
  admin_response response;
  response.cluster = map.cluster;
  response.version = map.version;
  response.unsettled = limits::raft_group_count;
  response.format = map.format;
  response.files = map.files;
  response.settings = map.settings;
  for (const auto& row : map.nodes) {
    admin_node seen{row, services.actors.reaches(row.node)};
    seen.placed = static_cast<std::uint16_t>(cluster::placed_on(map, row.node));
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      if (const auto* replica = survey.find_replica(shard_id{i}, row.node)) {
        ++seen.replicas;
        seen.leaders += replica->leads() ? 1 : 0;
      }
    response.nodes.push_back(std::move(seen));
  }
  return response;
}

std::string host_of_node(const node_row& row) {
  const bool has_cluster_port
    = row.cluster_address.find(':') != std::string::npos;
  return has_cluster_port ? row.cluster_address : row.client_url;
}

/// Whether any node has a slow disk. Shards that look idle then need a test
/// write, because a write can block on the disk before it reaches any Raft log.
bool has_slow_disks(const node_services& services) {
  return std::ranges::any_of(
    services.status.obstacles.get(),
    [](const auto& one) { return one.second == lead_obstacle::slow_disk; });
}

/// Whether the other nodes have looked for a directory with uploads, and only
/// `node` has found it.
bool sees_store_alone(const admin_response& response, const admin_node& node) {
  const auto sees = [](const admin_node& one, const store_row& store) {
    return one.files && std::ranges::count(one.files->seen, store.id) > 0;
  };
  return std::ranges::any_of(response.files, [&](const store_row& store) {
    bool is_missed = false;
    for (const auto& other : response.nodes) {
      if (&other == &node || !other.files
          || other.files->store != response.files.back().id)
        continue;
      if (sees(other, store))
        return false;
      is_missed = true;
    }
    return is_missed && store.access.url.starts_with('/') && sees(node, store);
  });
}

cluster::node_condition describe_condition(const node_services& services,
                                           const admin_response& response,
                                           const admin_node& seen) {
  const auto node = seen.row.node;
  const auto notices = seen.notices.value_or(node_notices{});
  const auto obstacles = services.status.obstacles.get();
  const auto is_own_store = [node](const store_row& store) {
    return store.is_local() && store.node == node;
  };
  return {.node = node,
          .zone = seen.row.zone,
          .is_up = seen.up,
          .is_draining = seen.row.state == node_state::draining,
          .is_superseded = seen.row.is_superseded,
          .has_low_disk = services.status.low_disks.get().contains(node),
          .host = host_of_node(seen.row),
          .files_problem = seen.files ? seen.files->problem : "",
          .other_cluster = notices.other_cluster,
          .backup_problem = notices.backup_problem,
          .problems = notices.problems,
          .has_reported = seen.notices.has_value(),
          .has_damaged_data
          = obstacles.contains(node)
            && obstacles.at(node) == lead_obstacle::damaged_data,
          .holds_uploads = std::ranges::any_of(response.files, is_own_store),
          .sees_store_alone = sees_store_alone(response, seen),
          .backups = notices.backups};
}

/// Replaces this node's last report, which is seconds old.
void use_fresh_notices(const node_services& services, admin_node& self) {
  const auto backups = self.notices.value_or(node_notices{}).backups;
  self.notices = services.status.notices();
  self.notices->backups = backups; // other nodes may be unable to report theirs
}

cluster::health_facts gather_health_facts(const node_services& services,
                                          const admin_response& response,
                                          const replica_survey& survey) {
  const auto settings = services.settings.get();
  cluster::health_facts facts;
  for (const auto& seen : response.nodes)
    if (seen.row.state != node_state::removed)
      facts.nodes.push_back(describe_condition(services, response, seen));
  facts.groups = survey.find_groups(services.status.obstacles.get());
  facts.unsettled = response.unsettled;
  facts.replace_after = settings.replace_after;
  facts.lacks_backups = !services.status.backups.get().is_on_other_disk;
  if (settings.max_file != 0) {
    facts.lacks_file_store = response.files.empty();
    facts.has_local_file_store
      = !response.files.empty() && response.files.back().is_local();
  }
  return facts;
}

void report_stalled_log(node_problems& problems) {
  if (is_log_stalled())
    problems.set("log", make_problem("log_blocked"));
  else
    problems.clear("log");
}

} // namespace

cluster::readiness_facts read_readiness_facts(const node_services& services) {
  cluster::readiness_facts facts;
  if (const auto& rollback = services.status.rollback;
      rollback.is_quarantined()) {
    const auto problem = cluster::describe_quarantine(services.actors.node,
                                                      rollback.quarantine());
    facts.quarantine = problem.text + "; " + problem.advice;
  }
  facts.shards_led = services.status.shards_ready;
  // Readiness requires contact with the cluster controller. Even a single node
  // waits for the cluster metadata, which backups and uploads need.
  facts.has_heard_controller = services.settings.map_lease_end != 0
                               && services.settings.map.format().version != 0;
  facts.has_caught_up = services.status.has_caught_up;
  facts.is_healing_paused = services.settings.get().replace_after.count() == 0;
  facts.has_low_disk = services.status.space_level != disk_space_level::enough;
  facts.has_stalled_disk
    = services.status.pending_write_ms >= in_ms(limits::disk_stalled);
  const auto map = services.settings.map.get();
  if (!map)
    return facts;
  const auto obstacles = services.status.obstacles.get();
  for (const auto& row : map->nodes)
    if (row.node == services.actors.node) {
      facts.is_draining = row.state != node_state::active;
    } else if (row.state != node_state::removed) {
      ++facts.nodes;
      if (!services.actors.reaches(row.node))
        continue;
      ++facts.nodes_reached;
      facts.has_healthy_peer
        |= row.state == node_state::active && !obstacles.contains(row.node);
    }
  if (facts.nodes == 1 && !services.actors.leaders.server(control_shard))
    facts.has_heard_controller = false;
  return facts;
}

task<checked_cluster>
check_health(caf::scheduled_actor* self, services_ptr services,
             std::shared_ptr<const node_settings> settings, admin_call call,
             bool probes) {
  report_stalled_log(services->status.problems);
  report_audit_problems(*services);
  // The controller actor writes cluster metadata to disk, so a stalled disk can
  // block it. A status query therefore uses a short timeout and falls back to
  // local data.
  const bool is_optional
    = call.op == admin_op::list && services->settings.map.get() != nullptr;
  auto request
    = ask(self, services->actors.controller, call,
          is_optional ? limits::replica_lag_max : limits::admin_timeout);
  probes = probes || has_slow_disks(*services);
  const auto survey = AWAIT(survey_replicas(self, services->actors, probes));
  const auto response = AWAIT_RESULT(std::move(request));
  const auto map = services->settings.map.get();
  if (!response && (call.op != admin_op::list || !map))
    co_return response.error();
  checked_cluster checked;
  checked.response = response
                       ? *response
                       : respond_without_controller(*services, *map, survey);
  for (auto& seen : checked.response.nodes)
    if (seen.row.node == services->actors.node)
      use_fresh_notices(*services, seen);
  checked.facts = gather_health_facts(*services, checked.response, survey);
  checked.facts.has_controller = static_cast<bool>(response);
  checked.facts.settings_problems
    = http_ops::find_settings_problems(settings->get(), checked.response);
  checked.health = cluster::evaluate_health(checked.facts);
  co_return checked;
}

} // namespace caucus::node
