// Diagnostic queries for operators that collect data from many nodes.
#include "actors/cluster/diagnosis/diagnosis.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/services/requests.hpp"
#include "model/limits.hpp"

#include <map>

namespace caucus {

namespace {

/// Sends a request to the actor `local`, or to its counterpart on a remote
/// `node`.
template <class Actor, class Request,
          class Response = response_t<Actor, Request>>
task<Response> ask_at_node(caf::scheduled_actor* self,
                           const actor_registry& actors, node_id node,
                           const Actor& local, Request request) {
  const auto target
    = find_receiver<Response, Request>(actors, node, [&] { return local; });
  return ask(self, target, std::move(request), limits::diagnosis_step_time);
}

/// Asks all reachable nodes about their replicas of `shards`, and adds their
/// responses to `survey`.
task<replica_survey> survey_once(caf::scheduled_actor* self,
                                 const actor_registry& actors,
                                 std::vector<shard_id> shards,
                                 replica_survey survey) {
  std::vector<node_id> nodes{actors.node};
  actors.links.each(
    [&nodes](node_id node, const link_actor&) { nodes.push_back(node); });
  std::vector<std::pair<node_id, task<replica_status>>> requests;
  for (const auto node : nodes)
    for (const auto shard : shards)
      requests.emplace_back(node, ask_at_node(self, actors, node,
                                              actors.replicas.at(shard.value()),
                                              read_status{shard}));
  std::map<shard_id, replica_survey::responses> rounds;
  for (auto& request : requests) {
    const auto status = AWAIT_RESULT(std::move(request.second));
    if (status)
      rounds[status->shard].emplace_back(request.first, *status);
  }
  for (const auto shard : shards)
    survey.add_round(shard, rounds[shard]);
  co_return survey;
}

/// Makes the leader commit an empty Raft log entry, to test replication. The
/// response is ignored, because the next polling round shows the result.
void send_probe(caf::scheduled_actor* self, const actor_registry& actors,
                const replica_status& leader) {
  ask_at_node(self, actors, node_of(leader.self),
              actors.replicas.at(leader.shard.value()),
              read_barrier{leader.shard})
    .detach();
}

/// Polls the replicas of all shards. If `awaited` is set, waits only for that
/// shard's replicas to catch up.
task<replica_survey> run_survey(caf::scheduled_actor* self,
                                const actor_registry& actors, bool probes,
                                std::optional<shard_id> awaited) {
  replica_survey survey{probes};
  std::vector<shard_id> shards;
  for (std::uint16_t i = 0; i < actors.replicas.size(); ++i)
    shards.emplace_back(i);
  survey = AWAIT(survey_once(self, actors, shards, std::move(survey)));
  if (awaited)
    shards.assign(1, *awaited);
  const auto is_done
    = [&survey](shard_id shard) { return !survey.is_pending(shard); };
  const auto deadline = mono_now(self) + in_ms(limits::replica_lag_max);
  auto pause = limits::replica_lag_poll / 4;
  // The last polling round starts after the deadline, so every replica gets the
  // full time to catch up, even if an earlier round was slow.
  for (bool is_last = false; !is_last;) {
    std::erase_if(shards, is_done);
    if (shards.empty())
      break;
    for (const auto shard : shards)
      if (survey.needs_probe(shard))
        send_probe(self, actors, *survey.find_leader(shard));
    AWAIT(delay(self, pause));
    pause = std::min(2 * pause, limits::replica_lag_poll);
    is_last = mono_now(self) >= deadline;
    survey = AWAIT(survey_once(self, actors, shards, std::move(survey)));
  }
  co_return survey;
}

} // namespace

task<replica_survey> survey_replicas(caf::scheduled_actor* self,
                                     const actor_registry& actors,
                                     bool probes) {
  return run_survey(self, actors, probes, std::nullopt);
}

task<expired_count> count_expired_everywhere(caf::scheduled_actor* self,
                                             const actor_registry& actors,
                                             count_expired query) {
  const auto survey = AWAIT(survey_replicas(self, actors));
  expired_count sum;
  std::map<node_id, std::vector<shard_id>> by_leader;
  for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
    if (const auto* leader = survey.find_leader(shard_id{i}))
      by_leader[node_of(leader->self)].emplace_back(i);
    else
      sum.is_partial = true;
  }
  std::vector<task<expired_count>> requests;
  for (const auto& [node, shards] : by_leader)
    requests.push_back(
      ask_at_node(self, actors, node, actors.maintenance,
                  count_expired{query.kind, query.age_s, shards}));
  for (auto& request : requests) {
    const auto part = AWAIT_RESULT(std::move(request));
    sum.is_partial |= !part || part->is_partial;
    if (!part)
      continue;
    sum.items += part->items;
    sum.files += part->files;
    sum.conversations += part->conversations;
  }
  co_return sum;
}

task<delivery_report> explain_delivery(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       read_receipts query) {
  const auto survey
    = AWAIT(run_survey(self, actors, /*probes=*/false, shard_of(query.conv)));
  delivery_report report;
  const auto* leader = survey.find_leader(shard_of(query.conv));
  if (leader == nullptr)
    co_return error_with(errc::unavailable);
  report.leader = node_of(leader->self);
  report.replicas = survey.find_group(shard_of(query.conv)).voters;
  const auto pusher = actors.pusher_for(shard_of(query.conv));
  report.page = AWAIT(ask_at_node(self, actors, report.leader, pusher, query));
  std::map<node_id, std::vector<user_id>> by_leader;
  for (const auto& member : report.page.members)
    if (const auto* own = survey.find_leader(shard_of(member.user)))
      by_leader[node_of(own->self)].push_back(member.user);
  const auto author = report.page.hook_creator.value_or(report.page.from);
  std::vector<task<recipient_list>> requests;
  for (const auto& [node, users] : by_leader)
    requests.push_back(
      ask_at_node(self, actors, node, pusher,
                  read_recipients{query.conv, query.seq, author, users}));
  for (auto& request : requests) {
    const auto found = AWAIT_RESULT(std::move(request));
    if (found)
      for (const auto& facts : found->users)
        report.recipients[facts.user] = facts;
  }
  for (const auto& member : report.page.members)
    if (member.pushed >= query.seq && report.recipients.contains(member.user))
      report.recipients[member.user].is_pushed = true;
  co_return report;
}

} // namespace caucus
