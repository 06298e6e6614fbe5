// Tests a node's rebalancer with fake replicas and a fake second node.
#include "actors/cluster/control/rebalancer.hpp"
#include "tests/fixtures/actors/deterministic.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <utility>
#include <vector>

namespace rebalancer_test {

using namespace caucus;
using test::as_actor;
using test::record;
using test::recorder;

namespace {

constexpr shard_id shard{5};
constexpr node_id here{0};
constexpr node_id there{1};

/// Node 0 leads one shard. Node 1 creates and closes replicas on request.
class rebalancer_node : public test::deterministic {
public:
  rebalancer_node() {
    ours->respond
      = [this](const caf::message& message) { return lead(message); };
    theirs->respond
      = [this](const caf::message& message) { return follow(message); };
    services->actors.node = here;
    const auto replica = spawn<recorder>("replica", ours);
    services->actors.replicas.assign(limits::raft_group_count,
                                     as_actor<replica_actor>(replica));
    services->actors.links.put(
      there, as_actor<link_actor>(spawn<recorder>("link", theirs)));
    led.shard = shard;
    led.self = led.leader = make_replica_id(here, 1);
    led.role = replication::role::leader;
    led.serves = true;
    led.term = log_term{3};
    led.last = led.commit = led.applied = log_index{9};
    led.members = {{led.self, true, led.last}};
    rebalancer = keep(spawn_rebalancer(system(), services, cluster_map{}, 1U));
  }

  ~rebalancer_node() { services->actors.clear(); }

  /// Places the shard on these nodes and waits until all steps are done.
  void place(std::vector<node_id> nodes) {
    cluster_map map;
    map.version = ++version_;
    map.nodes = {{here, node_state::active, "a:1", "http://a", 1},
                 {there, node_state::active, "b:1", "http://b", 1}};
    map.placement = {{shard, std::move(nodes)}};
    tell(rebalancer, map);
    advance(2 * limits::orphan_interval);
  }

  services_ptr services = std::make_shared<node_services>();
  std::shared_ptr<record> ours = std::make_shared<record>();
  std::shared_ptr<record> theirs = std::make_shared<record>();
  replica_status led;
  // The id of the replica on the other node; 0 if there is none.
  replica_id copy;
  // Whether the other node has not received any Raft log entries yet.
  bool copies_slowly = false;
  std::uint64_t unapplied = 0; // committed entries on the other node
  std::vector<node_id> given;  // nodes that were given leadership
  rebalancer_actor rebalancer;

private:
  caf::message lead(const caf::message& message) {
    if (message.match_elements<read_status>()) {
      replica_status absent;
      absent.shard = message.get_as<read_status>(0).shard;
      return caf::make_message(absent.shard == shard ? led : absent);
    }
    if (message.match_elements<transfer_leader>())
      given.push_back(node_of(message.get_as<transfer_leader>(0).to));
    if (message.match_elements<change_members>()) {
      led.members.clear();
      for (const auto& one : message.get_as<change_members>(0).members)
        led.members.push_back({one.id, one.voter, match(one.id)});
    }
    return caf::make_message();
  }

  /// Returns the last Raft log index that is replicated to `who`. A replica
  /// that does not exist yet receives nothing.
  [[nodiscard]] log_index match(replica_id who) const {
    return who == led.self || (who == copy && !copies_slowly) ? led.last
                                                              : log_index{};
  }

  caf::message follow(const caf::message& message) {
    if (message.match_elements<open_replica>()) {
      if (copy == replica_id{})
        copy = make_replica_id(there, ++copies_);
      return caf::make_message(copy);
    }
    if (message.match_elements<close_replica>()) {
      copy = {};
      return caf::make_message();
    }
    replica_status found;
    found.shard = shard;
    found.self = copy;
    found.commit = log_index{unapplied};
    return caf::make_message(found);
  }

  std::uint64_t version_ = 0;
  std::uint64_t copies_ = 0;
};

} // namespace

TEST_CASE_FIXTURE(
  rebalancer_node,
  "a replica can be added, removed and added again under the same leader") {
  place({here, there});
  REQUIRE(led.members.size() == 2);
  CHECK(led.members[1].id == copy);
  CHECK(led.members[1].voter);
  const auto first = copy;
  place({here});
  CHECK(led.members.size() == 1);
  CHECK(copy == replica_id{});
  place({here, there});
  REQUIRE(led.members.size() == 2);
  CHECK(led.members[1].id == copy);
  CHECK(led.members[1].id != first);
  CHECK(led.members[1].voter);
}

TEST_CASE_FIXTURE(rebalancer_node,
                  "a replica gets its vote soon after it has all entries") {
  copies_slowly = true;
  place({here, there});
  REQUIRE(led.members.size() == 2);
  REQUIRE_FALSE(led.members[1].voter);
  led.members[1].match = led.last;
  advance(
    limits::leadership_transfer_poll); // much less than limits::rebalancer_tick
  CHECK(led.members[1].voter);
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "a new leader closes no replica before it has applied its log") {
  led.serves = false;
  copy = make_replica_id(there, 77);
  place({here});
  CHECK(copy != replica_id{});
}

TEST_CASE_FIXTURE(rebalancer_node,
                  "a replica gets no leadership while it applies a backlog") {
  tell(rebalancer, link_changed{there, boot_id{1}, true});
  place({here, there});
  unapplied = limits::raft_promotion_lag_max + 1;
  SUBCASE("as the preferred leader") {
    place({there, here});
  }
  SUBCASE("from a node that gives up the shard") {
    place({there});
  }
  CHECK(given.empty());
  unapplied = 0;
  advance(limits::leader_settle);
  CHECK_FALSE(given.empty());
}

TEST_CASE_FIXTURE(rebalancer_node,
                  "a standby that no longer exists is replaced") {
  led.members.push_back({make_replica_id(there, 77), false, {}});
  SUBCASE("its node has no replica") {}
  SUBCASE("its node has another one") {
    copy = make_replica_id(there, 78);
  }
  place({here, there});
  REQUIRE(led.members.size() == 2);
  CHECK(led.members[1].id == copy);
  CHECK(led.members[1].voter);
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "a node with a slow disk transfers its leadership and notifies its peers") {
  place({here, there});
  REQUIRE(given.empty());
  tell(rebalancer, node_fitness{here, lead_obstacle::slow_disk});
  // The transfer starts without waiting for a timer.
  run();
  CHECK(given == std::vector{there});
  const auto told = theirs->all<node_fitness>();
  REQUIRE(told.size() == 1);
  CHECK(told[0].node == here);
  CHECK(told[0].obstacle == lead_obstacle::slow_disk);
  const auto lines = services->events.take_all();
  REQUIRE(lines.size() == 1);
  CHECK(lines[0].text.find("hand_over") != std::string::npos);
  CHECK(lines[0].text.find("slow_disk") != std::string::npos);
}

TEST_CASE_FIXTURE(rebalancer_node,
                  "a slow network is an obstacle, which outlasts a slow disk") {
  const auto set_round_trip = [this](std::int64_t us) {
    services->status.link_latencies.set(
      {{there, {us, 1000, true}}, {node_id{2}, {us, 1000, true}}});
    advance(2 * limits::network_slow_time);
  };
  place({here, there});
  set_round_trip(600'000);
  REQUIRE_FALSE(given.empty());
  CHECK(services->status.problems.get().size() == 1);
  tell(rebalancer, node_fitness{here, lead_obstacle::slow_disk});
  tell(rebalancer, node_fitness{here, lead_obstacle::none});
  set_round_trip(1000);
  CHECK(services->status.problems.get().empty());
  std::vector<lead_obstacle> told;
  for (const auto& fitness : theirs->all<node_fitness>())
    told.push_back(fitness.obstacle);
  using enum lead_obstacle;
  CHECK(told == std::vector{slow_network, slow_disk, slow_network, none});
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "a node that should not lead gets no leadership until it may lead again") {
  tell(rebalancer, link_changed{there, boot_id{1}, true});
  place({here, there});
  tell(rebalancer, node_fitness{there, lead_obstacle::low_disk});
  SUBCASE("even if the placement prefers it") {
    place({there, here});
    CHECK(given.empty());
    tell(rebalancer, node_fitness{there, lead_obstacle::none});
    advance(limits::leader_settle);
    CHECK_FALSE(given.empty());
  }
  SUBCASE("even if this node should not lead either") {
    tell(rebalancer, node_fitness{here, lead_obstacle::slow_disk});
    advance(limits::leader_settle);
    CHECK(given.empty());
  }
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "a leader that should step down adds a successor if it has none") {
  tell(rebalancer, node_fitness{here, lead_obstacle::low_disk});
  services->status.space_level = disk_space_level::exhausted;
  place({here, there});
  CHECK(led.members.size() == 1);
  services->status.space_level = disk_space_level::low;
  advance(limits::orphan_interval);
  REQUIRE_FALSE(given.empty());
  CHECK(given.front() == there);
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "leadership is transferred even if a membership change hangs") {
  place({here, there});
  ours->ignored = caf::type_id_v<change_members>;
  place({here});
  place({here, there});
  tell(rebalancer, node_fitness{here, lead_obstacle::slow_disk});
  run();
  CHECK(given == std::vector{there});
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "an unresponsive node does not block other rebalancing steps") {
  led.members.push_back({make_replica_id(there, 77), false, {}});
  theirs->ignored = caf::type_id_v<open_replica>;
  place({here, there});
  CHECK(theirs->all<open_replica>().size() == 1);
  place({here});
  CHECK(led.members.size() == 1);
}

TEST_CASE_FIXTURE(
  rebalancer_node,
  "a stopping node asks its peers not to return leadership to it") {
  place({here, there});
  tell(rebalancer, quiesce{});
  tell(rebalancer, node_fitness{here, lead_obstacle::none});
  advance(2 * limits::quiesce_time);
  const auto told = theirs->all<node_fitness>();
  REQUIRE(told.size() == 1);
  CHECK(told[0].obstacle == lead_obstacle::stopping);
}

} // namespace rebalancer_test
