// Tests the controller actor, which manages cluster membership: the cluster
// map, the nodes' status reports and the leader's tasks.
#include "tests/fixtures/cluster/controller_node.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace controller_test {

using namespace caucus;
using caucus::test::controller_node;
using caucus::test::outer_node;

namespace {

template <class T>
errc error_of(const caf::expected<T>& x) {
  return x ? errc::none : to_errc(x.error());
}

cluster_map heard(cluster_id cluster, std::uint64_t version) {
  cluster_map map;
  map.version = version;
  map.cluster = cluster;
  map.nodes = {{node_id{0}, node_state::active, "a:1", "http://a", 1},
               {node_id{1}, node_state::active, "b:1", "http://b", 1}};
  map.placement = {{control_shard, {node_id{1}}}};
  return map;
}

node_report report_of(node_id node) {
  node_report report;
  report.node = node;
  report.cluster_address = "b:7";
  report.client_url = "http://b";
  return report;
}

} // namespace

TEST_CASE_FIXTURE(
  controller_node,
  "the first node writes the cluster, itself and the placement to the log") {
  advance(4 * limits::control_interval);
  const auto map = written();
  CHECK(map.cluster == cluster);
  REQUIRE(map.nodes.size() == 1);
  CHECK(map.nodes[0].cluster_address == "a:1");
  REQUIRE(map.placement.size() == limits::raft_group_count);
  CHECK(map.placement[5].nodes == std::vector{node_id{0}});
  REQUIRE_FALSE(maps.empty());
  CHECK(maps.back() == map);
  REQUIRE_FALSE(rebalancer->maps.empty());
  CHECK(rebalancer->maps.back() == map);
  const auto version = map.version;
  advance(10 * limits::control_interval);
  CHECK(written().version == version);
}

TEST_CASE_FIXTURE(
  controller_node,
  "the leading controller also receives its own node's report") {
  rebalancer->briefs
    = {{shard_id{3}, replica_id{9}, true, false, log_index{5}, log_index{4}}};
  connections = 12;
  advance(4 * limits::control_interval);
  CHECK(told.node == node_id{0});
  CHECK(told.connections == 12);
  REQUIRE(told.replicas.size() == 1);
  CHECK(told.replicas[0].shard == shard_id{3});
  CHECK(told_version == written().version);
}

TEST_CASE_FIXTURE(controller_node,
                  "repeated attempts to join admit a node only once") {
  advance(4 * limits::control_interval);
  const auto first = ask<join_response>(controller, wish(11));
  REQUIRE(first);
  CHECK(first->node == node_id{1});
  CHECK(first->cluster == cluster);
  CHECK(first->token_secret == std::string(32, 'k'));
  CHECK(first->map.nodes.size() == 2);
  CHECK(first->high_water_mark_ms == 1234);
  const auto again = ask<join_response>(controller, wish(11));
  REQUIRE(again);
  CHECK(again->node == node_id{1});
  auto forwarded = wish(12);
  forwarded.forwarded = true;
  const auto other = ask<join_response>(controller, forwarded);
  REQUIRE(other);
  CHECK(other->high_water_mark_ms == 0); // the forwarding node adds its own
  CHECK(other->node == node_id{2});
  auto taken = wish(13);
  taken.wanted = node_id{1};
  CHECK(error_of(ask<join_response>(controller, taken)) == errc::node_taken);
  auto foreign = wish(14);
  foreign.cluster_name = "other";
  CHECK(error_of(ask<join_response>(controller, foreign)) == errc::forbidden);
}

TEST_CASE_FIXTURE(
  controller_node,
  "an early join request does not get the first node's number") {
  std::optional<node_id> number;
  for (int i = 0; i < 20 && !number; ++i) {
    if (const auto response = ask<join_response>(controller, wish(11)))
      number = response->node;
    else
      CHECK(to_errc(response.error()) == errc::unavailable);
    advance(limits::control_tick);
  }
  CHECK(number == node_id{1});
}

TEST_CASE_FIXTURE(controller_node,
                  "new nodes get replicas and the current map") {
  advance(4 * limits::control_interval);
  link(node_id{1});
  REQUIRE(admit(11) == node_id{1});
  CHECK(written().placement[5].nodes.size() == 2);
  const auto told = got->all<cluster_map>();
  REQUIRE_FALSE(told.empty());
  CHECK(told.back() == written());
}

TEST_CASE_FIXTURE(controller_node,
                  "the new address of a node is written to the log") {
  advance(4 * limits::control_interval);
  REQUIRE(admit(11) == node_id{1});
  tell(controller, report_of(node_id{1}));
  advance(2 * limits::control_interval);
  CHECK(written().nodes[1].cluster_address == "b:7");
}

TEST_CASE_FIXTURE(controller_node,
                  "a node that joins again from another address has moved") {
  advance(4 * limits::control_interval);
  REQUIRE(admit(11) == node_id{1});
  auto moved = wish(11);
  moved.cluster_address = "c:1";
  const auto again = ask<join_response>(controller, moved);
  REQUIRE(again);
  CHECK(again->node == node_id{1});
  CHECK(written().nodes[1].cluster_address == "c:1");
}

TEST_CASE_FIXTURE(outer_node,
                  "a node sends its address to the nodes that dial it") {
  tell(controller, heard(cluster, 5));
  advance(2 * limits::control_interval);
  const auto dialed = got->all<std::string>();
  REQUIRE(dialed.size() == 1); // one connection attempt at a time
  CHECK(dialed[0] == "b:1");
}

TEST_CASE_FIXTURE(outer_node, "a node dials a peer's new address") {
  tell(controller, heard(cluster, 5));
  auto moved = wish(11);
  moved.wanted = node_id{1};
  CHECK(error_of(ask<join_response>(controller, moved)) == errc::unavailable);
  const auto told = got->all<cluster_map>();
  REQUIRE_FALSE(told.empty());
  CHECK(told.back().nodes[1].cluster_address == "b:11");
  CHECK(told.back().version == 5);
}

TEST_CASE_FIXTURE(
  controller_node,
  "operators can drain a node, and remove it when it is empty") {
  advance(4 * limits::control_interval);
  const auto ask_for = [this](admin_op op, std::uint16_t node) {
    return ask<admin_response>(controller,
                               admin_call{op, node_id{node}, false});
  };
  CHECK(error_of(ask_for(admin_op::drain, 0)) == errc::conflict);
  CHECK(error_of(ask_for(admin_op::drain, 7)) == errc::node_not_found);
  link(node_id{1});
  REQUIRE(admit(11) == node_id{1});
  CHECK(error_of(ask_for(admin_op::remove, 1)) == errc::conflict);
  const auto drained = ask_for(admin_op::drain, 1);
  REQUIRE(drained);
  CHECK(drained->nodes[1].row.state == node_state::draining);
  CHECK(drained->nodes[1].up);
  CHECK(drained->controller == node_id{0});
  auto empty = report_of(node_id{1});
  empty.clients_gone = true;
  tell(controller, empty);
  advance(2 * limits::control_interval);
  CHECK(written().placement[5].nodes == std::vector{node_id{0}});
  REQUIRE(ask_for(admin_op::remove, 1));
  CHECK(written().nodes[1].state == node_state::removed);
  // The removed node receives the new cluster map before its cluster link is
  // closed.
  CHECK(got->who_got<cluster_map>().back() == "link");
  advance(limits::control_interval + limits::control_tick);
  const auto kept = got->rows();
  const auto last = std::find_if(kept.rbegin(), kept.rend(), [](const auto& x) {
    return x.first == "keeper"
           && x.second.template match_elements<cluster_map>();
  });
  REQUIRE(last != kept.rend());
  CHECK(last->second.get_as<cluster_map>(0).nodes[1].state
        == node_state::removed);
  CHECK(error_of(ask_for(admin_op::undrain, 1)) == errc::node_not_found);
}

TEST_CASE_FIXTURE(controller_node,
                  "the list of nodes includes what the nodes have reported") {
  advance(4 * limits::control_interval);
  rebalancer->briefs
    = {{shard_id{3}, own_id, true, true, log_index{9}, log_index{7}}};
  connections = 5;
  advance(2 * limits::control_interval);
  const auto found = ask<admin_response>(controller, admin_call{});
  REQUIRE(found);
  REQUIRE(found->nodes.size() == 1);
  CHECK(found->nodes[0].connections == 5);
  CHECK(found->nodes[0].leaders == 1);
  CHECK(found->nodes[0].lag == 2);
  CHECK(found->nodes[0].placed == limits::raft_group_count);
  CHECK(found->unsettled == limits::raft_group_count - 1);
}

TEST_CASE_FIXTURE(controller_node,
                  "rebalancing is complete when a new node has its replicas") {
  auto theirs = report_of(node_id{1});
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    rebalancer->briefs.push_back({shard_id{i}, own_id, true, true, {}, {}});
    theirs.replicas.push_back(
      {shard_id{i}, replica_id{9}, false, false, {}, {}});
  }
  advance(4 * limits::control_interval);
  const auto unsettled = [this] {
    const auto found = ask<admin_response>(controller, admin_call{});
    return found ? found->unsettled : limits::raft_group_count;
  };
  CHECK(unsettled() == 0);
  link(node_id{1});
  REQUIRE(admit(11) == node_id{1});
  // All Raft groups count as rebalancing (`unsettled`), because their leaders
  // have not reported the new node's replicas yet.
  tell(controller, report_of(node_id{1}));
  run();
  CHECK(unsettled() == limits::raft_group_count);
  tell(controller, theirs);
  run();
  CHECK(unsettled() == 0);
}

TEST_CASE_FIXTURE(outer_node,
                  "a controller that does not lead keeps the newer map") {
  tell(controller, heard(cluster, 5));
  run();
  tell(controller, heard(cluster, 4));
  run();
  REQUIRE(maps.size() == 1);
  CHECK(maps[0].version == 5);
  CHECK(rebalancer->maps.back().version == 5);
  CHECK(removals == 0);
}

TEST_CASE_FIXTURE(
  outer_node, "a controller that does not lead forwards a request only once") {
  CHECK(error_of(ask<join_response>(controller, wish(11)))
        == errc::unavailable);
  tell(controller, heard(cluster, 5));
  link(node_id{1});
  got->respond = [](const caf::message& message) {
    return message.match_elements<join_request>()
             ? caf::make_message(join_response{node_id{9}, {}, {}, {}})
             : caf::make_message(admin_response{});
  };
  const auto passed = ask<join_response>(controller, wish(11));
  REQUIRE(passed);
  CHECK(passed->node == node_id{9});
  CHECK(passed->high_water_mark_ms == 1234);
  CHECK(got->all<join_request>().at(0).forwarded);
  CHECK(ask<admin_response>(controller, admin_call{}));
  auto again = wish(11);
  again.forwarded = true;
  CHECK(error_of(ask<join_response>(controller, again)) == errc::unavailable);
}

TEST_CASE_FIXTURE(outer_node,
                  "a node outside the control group forwards to its leader") {
  tell(controller, heard(cluster, 5));
  link(node_id{1});
  const auto leader = std::make_shared<caucus::test::record>();
  leader->respond
    = [](const caf::message&) { return caf::make_message(admin_response{}); };
  services->actors.links.put(node_id{2}, caucus::test::as_actor<link_actor>(
                                           spawn<caucus::test::recorder>(
                                             std::string{"leader"}, leader)));
  services->actors.leaders.learn(
    {control_shard, log_term{1}, node_id{2}, true});
  for (int i = 0; i < 3; ++i)
    CHECK(ask<admin_response>(controller, admin_call{}));
  CHECK(leader->all<admin_call>().size() == 3);
  CHECK(got->all<admin_call>().empty());
}

TEST_CASE_FIXTURE(outer_node, "every node reports to the leading controller") {
  tell(controller, heard(cluster, 5));
  link(node_id{1});
  connections = 3;
  advance(2 * limits::control_interval);
  const auto told = got->all<node_report>();
  REQUIRE_FALSE(told.empty());
  CHECK(told.back().node == node_id{0});
  CHECK(told.back().version == 5);
  CHECK(told.back().connections == 3);
}

TEST_CASE_FIXTURE(outer_node, "clients leave a draining node in small groups") {
  auto map = heard(cluster, 5);
  map.nodes[0].state = node_state::draining;
  connections = 80;
  link(node_id{1});
  tell(controller, map);
  advance(limits::control_tick);
  const auto told = got->all<go_away>();
  REQUIRE_FALSE(told.empty());
  // The draining node disconnects its 80 clients gradually over
  // limits::drain_spread, two per timer tick.
  CHECK(told[0].clients == 2);
  CHECK(told[0].url == "http://b");
  connections = 0;
  advance(2 * limits::control_interval);
  CHECK(got->all<node_report>().back().clients_gone);
}

TEST_CASE_FIXTURE(outer_node, "the node stops if the map cannot be stored") {
  disk_result = unexpected{"no space"};
  tell(controller, heard(cluster, 5));
  run();
  REQUIRE(fatal.lines->size() == 1);
  CHECK(fatal.lines->at(0).find("no space") != std::string::npos);
  CHECK(rebalancer->maps.empty());
}

TEST_CASE_FIXTURE(controller_node,
                  "the leader publishes a change that another node proposed") {
  advance(4 * limits::control_interval);
  const set_setting change{std::string{setting_setup},
                           std::string{setup_finished}};
  REQUIRE(ask<apply_result>(control, to(control_shard, change)));
  REQUIRE(maps.back() != written());
  advance(limits::control_tick);
  CHECK(maps.back() == written());
}

} // namespace controller_test
