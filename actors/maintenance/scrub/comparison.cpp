// Commits `start_hash`, and then polls the replicas until each has its hash.
#include "actors/maintenance/scrub/comparison.hpp"

#include "actors/runtime/actor_clock.hpp"
#include "actors/services/messaging.hpp"
#include "actors/services/requests.hpp"

namespace caucus {

namespace {

caf::error blame_node(node_id node, const std::string& problem) {
  return error_with(errc::unavailable,
                    "node " + std::to_string(node.value()) + ": " + problem);
}

task<storage::shard_hash> fetch_hash(caf::scheduled_actor* self,
                                     services_ptr services, comparison_job job,
                                     node_id node) {
  using progress = storage::hash_progress;
  const auto deadline = mono_now(self) + in_ms(limits::scrub_response_timeout);
  const advance_hash request{job.placed.shard, job.id};
  for (;;) {
    const auto hash
      = AWAIT_RESULT(ask_scrubber(self, services->actors, node, request));
    if (!hash)
      co_return blame_node(node, describe_scrub_error(hash.error()));
    if (hash->progress == progress::done)
      co_return *hash;
    if (hash->progress == progress::cancelled)
      co_return error_with(errc::conflict, "purges have interrupted it");
    const bool is_waiting = hash->progress == progress::waiting;
    if (is_waiting && mono_now(self) >= deadline)
      co_return blame_node(node, "its replica is missing or behind");
    const auto pause = is_waiting ? limits::scrub_replica_poll : job.pause;
    AWAIT(delay(self, pause));
  }
}

} // namespace

std::string describe_scrub_error(const caf::error& why) {
  if (to_errc(why) == errc::upgrade_pending)
    return "this needs 'caucus admin upgrade finish'";
  const auto text = text_of(why);
  return text.empty() ? "no response" : text;
}

task<std::vector<node_id>> compare_replicas(caf::scheduled_actor* self,
                                            services_ptr services,
                                            comparison_job job) {
  const auto& nodes = job.placed.nodes;
  for (const auto node : nodes)
    if (!services->actors.reaches(node))
      co_return blame_node(node, "no response");
  const auto proposal = make_proposal(job.placed.shard, start_hash{job.id});
  // Replicas ignore the second entry. It tells the followers that the first is
  // committed, which they would otherwise learn only from the next heartbeat.
  for (int entry = 0; entry < 2; ++entry) {
    AWAIT(require_applied(ask(self, services->actors.router, proposal,
                              limits::scrub_response_timeout)));
  }
  std::vector<task<storage::shard_hash>> requests;
  for (const auto node : nodes)
    requests.push_back(fetch_hash(self, services, job, node));
  const auto hashes = AWAIT(when_all(std::move(requests)));
  std::vector<std::uint64_t> values;
  for (const auto& hash : hashes) {
    // A replica that installs a snapshot can miss the first entry.
    if (hash.index != hashes.front().index)
      co_return error_with(errc::conflict, "a replica is catching up");
    if (hash.encoding != hashes.front().encoding)
      co_return error_with(errc::unavailable, "nodes run different releases");
    values.push_back(hash.value);
  }
  const auto verdicts = cluster::compare_hashes(values);
  std::vector<node_id> suspects;
  std::vector<task<>> notices;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (verdicts[i] != cluster::replica_verdict::agrees)
      suspects.push_back(nodes[i]);
    notices.push_back(
      ask_scrubber(self, services->actors, nodes[i],
                   replica_compared{job.placed.shard, verdicts[i]}));
  }
  const auto notified = AWAIT_RESULT(when_all_ended(std::move(notices)));
  if (!notified && suspects.empty())
    co_return notified.error();
  co_return suspects;
}

} // namespace caucus
