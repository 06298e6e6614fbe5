// Runs a node's replicas, log writer, applier and reader over a disk, on the
// deterministic scheduler. `restart` simulates a restart of the node.
#pragma once

#include "actors/replica/disk_writers.hpp"
#include "actors/replica/replica.hpp"
#include "actors/shard/reader.hpp"
#include "deterministic.hpp"
#include "model/command.hpp"
#include "no_members.hpp"
#include "shard_disk.hpp"

#include <map>
#include <memory>
#include <vector>

namespace caucus::test {

/// A courier that stores the changes of leadership, in order.
struct courier_recorder_state {
  static inline const char* name = "courier_recorder";
  explicit courier_recorder_state(courier_actor::pointer) {}
  courier_actor::behavior_type make_behavior() {
    return {
      [this](const outbox_ready& notice) { ready.push_back(notice); },
      [this](const leadership& leadership) { news.push_back(leadership); },
      [](caf::tick_atom) {}};
  }
  std::vector<outbox_ready> ready;
  std::vector<leadership> news;
};
using courier_recorder = courier_actor::stateful_impl<courier_recorder_state>;

/// A router that passes proposals to the node's replicas, and reads of
/// summaries and credentials to its reader. It reports every user as online.
struct propose_router_state {
  static inline const char* name = "propose_router";
  using replicas = std::shared_ptr<std::map<shard_id, replica_actor>>;

  propose_router_state(router_actor::pointer self, replicas to,
                       reader_actor reads)
    : self_(self), to_(std::move(to)), reads_(std::move(reads)) {}
  router_actor::behavior_type make_behavior() {
    using reply = caf::result<frame::reply>;
    return {[](const conv_call&) { return reply{errc::internal}; },
            [](const user_call&) { return reply{errc::internal}; },
            [](const session_up&) {},
            [](const session_down&) {},
            [this](const propose& proposal) { return pass_on(proposal); },
            [](const find_users&) { return std::vector<user_id>{}; },
            no_list_users,
            [](const presence_query& query) {
              std::vector<frame::presence_row> rows;
              for (const auto& user : query.users)
                rows.push_back({user, presence_status::online, 7});
              return rows;
            },
            [this](const read_summaries& query) {
              return self_->delegate(reads_, query);
            },
            [](const read_sync&) { return sync_rows{}; },
            no_read_members,
            no_events,
            no_webhooks,
            [this](const read_credentials& query) {
              return self_->delegate(reads_, query);
            },
            no_check,
            no_leadership,
            no_news,
            no_report,
            no_link,
            no_told,
            no_feed_news};
  }
  caf::result<apply_result> pass_on(const propose& proposal) {
    const auto it = to_->find(proposal.shard);
    if (it == to_->end())
      return caf::make_error(errc::unavailable);
    return self_->delegate(it->second, proposal);
  }

private:
  router_actor::pointer self_;
  replicas to_;
  reader_actor reads_;
};
using propose_router = router_actor::stateful_impl<propose_router_state>;

/// A fixture with one node. Its `disk` survives `restart`.
class replica_node : public deterministic {
public:
  static constexpr replica_id own_id{7};

  replica_node() { build(); }

  ~replica_node() { tear_down(); }

  /// Creates a shard and its replica. `others`: how many other voters it has.
  replica_actor add(shard_id shard, std::size_t others = 0) {
    std::vector<replication::member> who{{own_id, true}};
    for (std::size_t i = 0; i < others; ++i)
      who.push_back({replica_id{100 + i}, true});
    disk.create(shard, who);
    return open(shard);
  }

  /// Starts the replica of a shard that is on disk.
  replica_actor open(shard_id shard) {
    replication::peer_options options{own_id, 1, limits::raft_election,
                                      limits::raft_heartbeat};
    auto replica = keep(
      spawn_replica(system(), replica_deps{world, shard, disk.load(shard),
                                           options, shard_actor{}}));
    (*replicas)[shard] = replica;
    tell(replica, caf::tick_atom_v);
    run();
    return replica;
  }

  /// Kills all actors and starts the node again from its disk.
  void restart() {
    std::vector<shard_id> shards;
    for (const auto& [shard, replica] : *replicas)
      shards.push_back(shard);
    tear_down();
    build();
    for (auto shard : shards)
      open(shard);
  }

  [[nodiscard]] static propose to(shard_id shard, command command) {
    return {shard,
            std::make_shared<const std::string>(encode_command(command))};
  }

  [[nodiscard]] const courier_recorder_state& courier_news() {
    return state<courier_recorder>(world->courier);
  }

  shard_disk disk;
  services_ptr world;
  std::shared_ptr<disk_stats> log_stats = std::make_shared<disk_stats>();
  std::shared_ptr<std::map<shard_id, replica_actor>> replicas
    = std::make_shared<std::map<shard_id, replica_actor>>();

private:
  void build() {
    world = std::make_shared<services>();
    world->now = [] { return unix_ms{1}; };
    world->log_writer = keep(spawn_log_writer(system(), disk.log.get(),
                                              log_stats, disk.fatal.handler()));
    world->applier = keep(spawn_applier(system(), &disk.db->state(),
                                        std::make_shared<disk_stats>(),
                                        disk.fatal.handler()));
    world->readers.push_back(keep(spawn_reader(
      system(), &disk.db->state(), disk.log.get(), disk.fatal.handler())));
    world->courier = spawn<courier_recorder>();
    world->router = spawn<propose_router>(replicas, world->readers.front());
  }

  void tear_down() {
    for (const auto& [shard, replica] : *replicas)
      kill(replica);
    replicas->clear();
    kill(world->log_writer);
    kill(world->applier);
    kill(world->readers.front());
    kill(world->courier);
    kill(world->router);
    world->clear();
  }
};

} // namespace caucus::test
