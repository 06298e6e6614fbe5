// Handlers for net/http/operations/cluster.hpp, except for the settings.
#include "actors/cluster/diagnosis/diagnosis.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "apps/caucusd/api/handlers.hpp"
#include "apps/caucusd/health/health_check.hpp"
#include "cluster/health/loss_rules.hpp"
#include "cluster/health/stop_rules.hpp"
#include "cluster/map_rules.hpp"
#include "model/limits/back_ends.hpp"
#include "model/limits/jobs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace caucus::http_ops {

namespace {

task<node_jobs> read_current_work(api_context at, node_id node) {
  const read_jobs query{.is_for_status = true};
  if (node == at.actors().node)
    return ask(at.self, at.actors().maintenance, query,
               limits::job_confirm_time);
  return ask(at.self, at.actors().links.find(node), query,
             limits::job_confirm_time);
}

/// The nodes' periodic reports can still list a job or purge whose end the
/// operator has already seen, so this asks the nodes again.
task<admin_response> drop_finished_work(api_context at,
                                        admin_response cluster) {
  if (at.services().settings.cluster_version() < version_1_3)
    co_return cluster;
  std::vector<std::pair<admin_node*, task<node_jobs>>> requests;
  for (auto& node : cluster.nodes)
    if (node.up && (node.purging > 0 || !cluster.jobs.empty()))
      requests.emplace_back(&node, read_current_work(at, node.row.node));
  std::set<std::pair<shard_id, std::string>> running;
  bool has_all = true;
  for (auto& request : requests) {
    const auto work = AWAIT_RESULT(std::move(request.second));
    has_all = has_all && work;
    if (!work)
      continue;
    request.first->purging = work->purging();
    for (const auto& job : work->jobs)
      running.emplace(job.shard, job.kind);
  }
  if (has_all)
    std::erase_if(cluster.jobs, [&running](const job_brief& job) {
      return !running.contains({job.shard, job.kind});
    });
  co_return cluster;
}

task<cluster_state> show_cluster(api_context at, admin_call call) {
  const auto checked = AWAIT(
    node::check_health(at.self, at.parts->services, at.parts->settings, call));
  const auto response = AWAIT(drop_finished_work(at, checked.response));
  cluster_state state{response, fmt::format("{:x}", response.cluster.value()),
                      checked.facts.has_controller, checked.health};
  for (const auto& node : response.nodes)
    if (node.files && !response.files.empty()
        && node.files->store == response.files.back().id)
      state.files_moved += node.files->moved;
  for (const auto& node : response.nodes)
    if (node.notices)
      state.last_backup_ms
        = std::max(state.last_backup_ms, node.notices->last_backup_ms);
  co_return state;
}

/// Drains or removes a node, unless that could discard the last good copy of
/// anything. Only the health check knows enough to decide that.
task<cluster_state> retire_node(api_context at, admin_op op,
                                guarded_node_change change) {
  const admin_call call{op, change.node};
  if (op == admin_op::remove)
    AWAIT(spread_audit_records(at));
  if (change.is_forced)
    co_return AWAIT(show_cluster(at, call));
  const admin_call list;
  const auto checked = AWAIT(
    node::check_health(at.self, at.parts->services, at.parts->settings, list));
  if (!checked.facts.has_controller)
    co_return error_with(errc::unavailable,
                         "the control group has no leader; try again");
  std::string losses;
  for (const auto& loss : cluster::find_losses(checked.facts, op, change.node))
    losses += loss + "; ";
  if (!losses.empty())
    co_return error_with(errc::conflict,
                         losses + "or pass --force to accept the loss");
  co_return AWAIT(show_cluster(at, call));
}

push_state find_push_state(const receipt_page& page,
                           const member_delivery& row) {
  if (row.facts.devices == 0)
    return push_state::no_device;
  const auto& facts = row.facts;
  const bool is_due
    = row.verdict.is_worth_push && !facts.blocks_author && !facts.joined_later;
  if (is_due && !row.verdict.is_read && !facts.is_pushed
      && (facts.has_queued_push || facts.is_active || facts.is_paused
          || page.is_unpushed || page.state == entry_state::streaming))
    return push_state::waits;
  if (!facts.given_up.empty())
    return push_state::given_up;
  return is_due && facts.is_pushed && !row.verdict.is_read
           ? push_state::sent
           : push_state::none_waits;
}

} // namespace

task<cluster_state> serve(const api_context& at, const cluster_status&) {
  return show_cluster(at, {});
}

task<cluster_state> serve(const api_context& at, const node_drain& op) {
  return retire_node(at, admin_op::drain, op);
}

task<cluster_state> serve(const api_context& at, const node_undrain& op) {
  return show_cluster(at, {admin_op::undrain, op.node});
}

task<cluster_state> serve(const api_context& at, const node_remove& op) {
  return retire_node(at, admin_op::remove, op);
}

task<cluster_state> serve(const api_context& at, const upgrade_finish&) {
  return show_cluster(at, {admin_op::finish_upgrade, {}});
}

task<stop_check> serve(api_context at, upgrade_check op) {
  const auto map = at.services().settings.map.get();
  if (!map)
    co_return error_with(errc::unavailable, "this node is still starting");
  if (op.node && cluster::find_node(*map, *op.node) == nullptr)
    co_return error_with(errc::node_not_found,
                         "there is no node "
                           + std::to_string(op.node->value()));
  const auto checked = AWAIT(node::check_health(
    at.self, at.parts->services, at.parts->settings, {}, /*probes=*/true));
  stop_check check{cluster::find_stop_obstacles(checked.facts, op.node)};
  // Two nodes that cannot connect directly communicate through a third, which
  // may be the node to be stopped. If the local node is not involved in any
  // such relaying, it reaches all nodes directly and can take over as the
  // relay. Otherwise stopping is unsafe, even before the check's delay is over.
  if (check.obstacles.empty()
      && mono_now(at.self) < at.services().status.relayed_until)
    check.obstacles.push_back(make_problem("link_relayed").text);
  co_return check;
}

task<backup_report> serve(const api_context& at, const backup& op) {
  return ask(at.self, at.actors().backup, back_up{op.dir}, limits::backup_time);
}

task<cluster_state> serve(api_context at, files_move op) {
  move_files request = op;
  if (auto& secret = request.to.secret; !secret.empty())
    secret = at.parts->tokens->encrypt(secret);
  AWAIT(ask(at.self, at.parts->store_monitor, request,
            limits::store_response_timeout));
  co_return AWAIT(show_cluster(at, {}));
}

task<shown_purge> serve(api_context at, purge) {
  const auto report
    = AWAIT(ask(at.self, at.actors().purge_coordinator, purge_now{}));
  co_return shown_purge{report,
                        at.services().status.backups.get().deleted_text_days};
}

/// Few accounts are deleted, so a response covers many pages of accounts.
task<erasure_page> serve(api_context at, erasure_list op) {
  erasure_page page{{}, op.after.value()};
  std::size_t scanned = 0;
  do {
    const auto room = limits::list_page_max - page.erasures.size();
    const read_list request{all_users_query{}, page.next,
                            static_cast<std::uint32_t>(room)};
    const auto reply = AWAIT(at.ask_router(request));
    const auto& found = get<frame::user_page>(reply);
    for (const auto& row : found.users)
      if (row.removal)
        page.erasures.push_back({row.user, *row.removal});
    page.next = found.next;
    scanned += limits::list_page_max;
  } while (!page.next.empty() && page.erasures.size() < limits::list_page_max
           && scanned < limits::scanned_users_max);
  co_return page;
}

activity_curves serve(const api_context& at, const cluster_activity& op) {
  const std::chrono::hours period{op.period == activity_period::day ? 24 : 1};
  return {at.actors().node, period,
          at.frontend->activity().read(period, at.services().now())};
}

task<explained_delivery> serve(api_context at, msg_explain op) {
  const read_receipts query{op.conv, op.seq, op.after, op.user};
  const auto report
    = AWAIT_RESULT(explain_delivery(at.self, at.actors(), query));
  const auto code = code_of(report);
  if (code == errc::message_not_found)
    co_return error_with(code, "this seq does not exist in the conversation");
  if (code == errc::conv_not_found)
    co_return error_with(code, "there is no such conversation");
  if (!report)
    co_return error_with(code);
  explained_delivery result{query, report->page, report->leader,
                            report->replicas};
  for (const auto& member : report->page.members) {
    member_delivery row{member, op.seq, at.services().now()};
    const auto& verdicts = report->page.attentions;
    if (result.members.size() < verdicts.size())
      row.verdict = verdicts[result.members.size()];
    else
      row.verdict.is_read = member.read >= op.seq;
    if (report->recipients.contains(member.user)) {
      row.facts = report->recipients.at(member.user);
      row.facts.groups
        = default_in_group(row.facts.groups, report->page.by_backend);
      if (row.facts.groups && is_under_default(op.conv, member, op.seq, row.now)
          && !level_allows(
            std::max(row.facts.earlier_default,
                     row.facts.groups->strictest_since(report->page.ts)),
            row.verdict.reason))
        row.verdict = {.is_read = row.verdict.is_read};
      row.push = find_push_state(report->page, row);
    }
    row.level
      = effective_level(op.conv, member.notify, row.facts.groups, row.now);
    result.members.push_back(std::move(row));
  }
  co_return result;
}

dead_pushes serve(const api_context& at, const push_list&) {
  return {at.parts->pushes->dead()};
}

} // namespace caucus::http_ops
