// Tests background jobs and Raft log compaction with the replicas of three
// nodes.
#include "actors/maintenance/maintenance.hpp"
#include "actors/services/messaging.hpp"
#include "model/limits/files.hpp"
#include "model/limits/jobs.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/cluster/replica_cluster.hpp"

#include <doctest/doctest.h>

namespace jobs_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

const user_id ann{"ann"};

/// A fake file store actor that has no partial uploads. The first delete
/// fails, and later ones never finish.
caf::behavior
idle_files(caf::stateful_actor<std::vector<caf::response_promise>>* self) {
  return {[](caf::get_atom) { return mono_ms{0}; },
          [self](const std::string&) {
            auto& response
              = self->state.emplace_back(self->make_response_promise());
            if (self->state.size() == 1)
              response.deliver(caf::make_error(
                errc::unavailable, std::string{"the store is away"}));
            return response;
          }};
}

struct three_nodes : test::replica_cluster {
  three_nodes() {
    for (int i = 0; shard_of(group) != shard; ++i)
      group = conv_id{"g:" + std::to_string(i)};
    commit(create_conversation{group, conv_kind::group, ann, "", {ann}, 1});
  }
  ~three_nodes() {
    for (const auto& runner : runners)
      kill(runner);
  }

  apply_result commit(const command& command) {
    auto result = ask<apply_result>(replica(leader().value()),
                                    make_proposal(shard, command));
    REQUIRE(result);
    return *result;
  }
  void fill(std::size_t batches) {
    const auto id = snowflake::make(snowflake::epoch_ms + 1, node_id{1}, 0);
    for (std::size_t batch = 0; batch < batches; ++batch) {
      import_messages many{group, {}, true};
      for (std::size_t i = 0; i < 50; ++i)
        many.messages.push_back({.id = id,
                                 .from = ann,
                                 .cid = std::to_string(batch * 50 + i),
                                 .body = "{}"});
      commit(many);
    }
  }
  void start_runner(std::size_t at) {
    auto& here = node(at);
    here.services->actors.replicas.resize(limits::raft_group_count,
                                          replica_actor{replica(at)});
    auto& db = *here.disk.db;
    const auto helper = keep(system().spawn(idle_files));
    here.services->actors.transfers = caf::actor_cast<transfers_actor>(helper);
    runners.push_back(keep(spawn_maintenance(
      system(), {here.services, &db.state(), &db.purges(),
                 caf::actor_cast<file_deleter_actor>(helper), &db.node()})));
  }
  void announce_leader() {
    const auto& runner = runners.at(leader().value());
    tell(runner, leadership{shard, true, true, {}});
    tell(runner, caf::tick_atom_v);
  }
  job_queue queue(std::size_t at) {
    return node(at).disk.db->state().jobs(shard);
  }
  log_index first_entry(std::size_t at) {
    return node(at).disk.load(shard).entries.at(0).index;
  }
  /// Requests Raft log compaction repeatedly for `time`, as often as a purge of
  /// deleted data would.
  void cut_for(std::chrono::milliseconds time, std::size_t at,
               log_index through) {
    for (; time > 0ms; time -= limits::purge_poll) {
      tell(replica(at), cut_log{through});
      advance(limits::purge_poll);
    }
  }

  conv_id group{"g:0"};
  std::vector<maintenance_actor> runners;
};

} // namespace

TEST_CASE_FIXTURE(three_nodes,
                  "the next leader finishes a job, and then the purge") {
  fill(100);
  commit(delete_conversation{group, ann, true, 1});
  const auto first = leader().value();
  const auto other = (first + 1) % 3;
  for (std::size_t at = 0; at < 3; ++at)
    start_runner(at);
  announce_leader();
  advance(limits::job_step_pause);
  const auto shown = ask<node_jobs>(runners[first], read_jobs{})->jobs.at(0);
  CHECK(shown.kind == "conv.delete");
  CHECK(shown.done == 2 * limits::job_step_entries);
  CHECK(shown.total == 5000);
  // The waiting job is a purge, which erases deleted data from disk. It is due
  // because the deletion is old enough.
  CHECK(shown.waiting == 1);
  kill(runners[first]);
  stop(first);
  advance(10s);
  CHECK(queue(other).size() == 2); // the new leader has not been announced yet
  announce_leader();
  advance(2s);
  CHECK(queue(first).size() == 2);
  CHECK(queue(other).size() == 0);
  CHECK(queue(other).purge_through == queue(other).removed);
}

TEST_CASE_FIXTURE(three_nodes, "an unresponsive file store blocks no job") {
  const auto id = make_file_id(shard, node_id{1}, std::string(14, 'x'));
  const auto expires_ms = in_ms(limits::upload_lifetime);
  REQUIRE(commit(begin_file{{id, ann, group, 9, "a", "image/png", expires_ms}})
            .fresh);
  REQUIRE(commit(start_storing{id, "9f", 0}).fresh);
  REQUIRE(commit(cancel_file{id, ann, 1}).error == errc::none);
  fill(50);
  commit(delete_conversation{group, ann, true, 1});
  for (std::size_t at = 0; at < 3; ++at)
    start_runner(at);
  announce_leader();
  advance(2s);
  const auto left = ask<node_jobs>(runners[leader().value()], read_jobs{});
  REQUIRE(left->jobs.size() == 1);
  CHECK(left->jobs[0].kind == "files.delete");
  CHECK(left->released_files.size() == 1);
  CHECK(left->file_problem == "the store is away");
}

TEST_CASE_FIXTURE(three_nodes, "the purge status reports a full disk") {
  start_runner(0);
  node(0).services->status.space_level = disk_space_level::exhausted;
  CHECK(ask<node_jobs>(runners[0], read_jobs{})->problem == "the disk is full");
}

TEST_CASE_FIXTURE(three_nodes,
                  "a purge waits for a follower that is down, unless that "
                  "takes too long or an operator waits") {
  const auto at = leader().value();
  const auto away = (at + 1) % 3;
  const std::array others{at, (at + 2) % 3};
  stop(away);
  fill(2);
  const auto through = status(at).applied;
  commit(start_purge{});
  bool waits = false;
  SUBCASE("a scheduled purge") {
    waits = true;
  }
  SUBCASE("the follower is overdue") {
    advance(limits::replace_after_default);
  }
  SUBCASE("an operator waits") {
    for (const auto one : others)
      node(one).services->status.purge_awaited_until = INT64_MAX;
  }
  for (const auto one : others) {
    cut_for(1s, one, through);
    CHECK(first_entry(one).value() == (waits ? 1 : through.value() + 1));
  }
  start(away);
  fill(3);
  advance(10s);
  CHECK((chunks() == 0) == waits);
  for (const auto one : others) {
    cut_for(1s, one, through);
    CHECK(first_entry(one).value() == through.value() + 1);
  }
  CHECK(node(away).disk.db->state().conversation(group)->head
        == message_seq{150});
}

TEST_CASE_FIXTURE(three_nodes,
                  "a leader keeps its log for a while for a slow follower") {
  const auto at = leader().value();
  cut((at + 1) % 3, true); // the follower's link stays up
  fill(2);
  const auto through = status(at).applied;
  commit(start_purge{});
  cut_for(limits::purge_follower_wait - 1s, at, through);
  CHECK(first_entry(at) == log_index{1});
  cut_for(2s, at, through);
  CHECK(first_entry(at) > through);
}

TEST_CASE_FIXTURE(three_nodes, "an idle replica compacts its log after a "
                               "restart, but keeps unapplied entries") {
  fill(2);
  const auto at = (leader().value() + 1) % 3;
  advance(1s);
  const auto last = status(at).applied;
  stop(at);
  start(at);
  cut_for(1s, at, last);
  CHECK(first_entry(at) == log_index{1});
  // The second compaction needs no new snapshot.
  for (const auto kept : {last.value() - 1, last.value()}) {
    cut_for(1s, at, log_index{kept - 1});
    CHECK(first_entry(at) == log_index{kept});
  }
  stop(at);
  start(at);
  fill(3);
  advance(1s);
  CHECK(status(at).applied == status(leader().value()).applied);
  CHECK(chunks() == 0);
}

} // namespace jobs_test
