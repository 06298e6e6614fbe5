// Tests which cluster management command the control group's leader proposes
// next.
#include "cluster/control_planner.hpp"
#include "cluster/operator_rules.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

namespace control_planner_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

control_facts facts_of(node_id self) {
  control_facts known;
  known.self = self;
  known.said[self] = {"a:1", "http://a"};
  known.plan.reachable = {node_id{0}, node_id{1}};
  known.now = 42;
  return known;
}

cluster_map two_nodes() {
  cluster_map map;
  map.version = 3;
  map.format = {newest_version, limits::shard_count};
  map.nodes = {{node_id{0}, node_state::active, "a:1", "http://a", 1},
               {node_id{1}, node_state::active, "b:1", "http://b", 1}};
  return map;
}

cluster_map placed_on_both() {
  auto map = two_nodes();
  map.placement = plan_placement(map, facts_of(node_id{0}).plan);
  return map;
}

} // namespace

TEST_CASE("no replica is copied from a leader whose data differs") {
  auto map = placed_on_both();
  map.nodes.push_back({node_id{2}, node_state::active, "c:1", "http://c", 1});
  auto known = facts_of(node_id{0});
  known.plan.reachable.insert(node_id{2});
  known.plan.led[shard_id{0}] = {node_id{1}, {node_id{0}, node_id{1}}};
  known.outvoted = {node_id{0}};
  CHECK(
    holds_alternative<place_shards>(next_control_command(map, known).value()));
  known.outvoted = {node_id{1}};
  CHECK_FALSE(next_control_command(map, known));
}

TEST_CASE("a node that may hold lost commits stays in the map") {
  auto map = placed_on_both();
  map.nodes.push_back({node_id{2}, node_state::draining, "c:1", "http://c", 1});
  auto known = facts_of(node_id{0});
  known.plan.overdue = {node_id{2}};
  for (const auto& row : map.placement)
    known.plan.led[row.shard] = {row.nodes.front(), row.nodes};
  CHECK(
    holds_alternative<forget_node>(next_control_command(map, known).value()));
  known.has_diverged = true;
  CHECK_FALSE(next_control_command(map, known));
}

TEST_CASE("a new cluster first gets the highest version of its first node") {
  auto known = facts_of(node_id{4});
  known.program = {3, 5, 32};
  const auto first
    = get<raise_version>(next_control_command({}, known).value());
  CHECK(first.format == cluster_format{5, 32});
}

TEST_CASE("then the leading controller adds its own node to the map") {
  const auto next = next_control_command({.format = {newest_version, 64}},
                                         facts_of(node_id{4}));
  REQUIRE(next);
  const auto& admit = get<admit_node>(*next);
  CHECK(admit.wanted == node_id{4});
  CHECK(admit.cluster_address == "a:1");
  CHECK(admit.now_ms == 42);
}

TEST_CASE("next it updates nodes that have moved, unless they were removed") {
  auto map = two_nodes();
  auto known = facts_of(node_id{0});
  known.said[node_id{1}] = {"b:2", "http://b"};
  const auto next = next_control_command(map, known);
  REQUIRE(next);
  CHECK(get<set_node_address>(*next).node == node_id{1});
  map.nodes[1].state = node_state::removed;
  CHECK(holds_alternative<place_shards>(*next_control_command(map, known)));
}

TEST_CASE("then it places shards until the plan is reached") {
  auto map = two_nodes();
  const auto next = next_control_command(map, facts_of(node_id{0}));
  REQUIRE(next);
  CHECK(get<place_shards>(*next).rows.size() == limits::raft_group_count);
  CHECK_FALSE(next_control_command(placed_on_both(), facts_of(node_id{0})));
}

TEST_CASE(
  "a report stores a new zone, and shows that a superseded node is alive") {
  auto map = two_nodes();
  const node_address said{"b:1", "http://b", "west"};
  CHECK(find_address_change(map, node_id{1}, said).value().zone == "west");
  map.nodes[1].zone = "west";
  CHECK_FALSE(find_address_change(map, node_id{1}, said));
  map.nodes[1].is_superseded = true;
  CHECK(find_address_change(map, node_id{1}, said));
}

TEST_CASE("a long-dead node leaves the map only if nothing depends on it") {
  const node_id lost{2};
  auto map = placed_on_both();
  map.nodes.push_back({lost, node_state::draining});
  auto known = facts_of(node_id{0});
  known.plan.overdue = {lost};
  for (const auto& row : map.placement)
    known.plan.led[row.shard] = {row.nodes.front(), row.nodes};
  CHECK(get<forget_node>(next_control_command(map, known).value()).node
        == lost);
  SUBCASE("it still votes") {
    known.plan.led[shard_id{3}].voters.push_back(lost);
  }
  SUBCASE("a group has no leader") {
    known.plan.led.erase(shard_id{3});
  }
  SUBCASE("it has the files") {
    map.files.push_back({"id", {}, lost});
  }
  SUBCASE("it has just returned") {
    known.plan.reachable.insert(lost);
  }
  CHECK_FALSE(next_control_command(map, known));
}

TEST_CASE("an operator cannot remove the last node or an unknown one") {
  auto map = placed_on_both();
  CHECK(validate_admin_op(admin_op::drain, {map, node_id{1}, true, 0}).code
        == errc::none);
  CHECK(validate_admin_op(admin_op::drain, {map, node_id{9}, true, 0}).code
        == errc::node_not_found);
  map.nodes[0].state = node_state::draining;
  CHECK(validate_admin_op(admin_op::drain, {map, node_id{1}, true, 0}).code
        == errc::conflict);
  CHECK(validate_admin_op(admin_op::undrain, {map, node_id{0}, true, 0}).code
        == errc::none);
  map.nodes[0].state = node_state::removed;
  CHECK(validate_admin_op(admin_op::undrain, {map, node_id{0}, true, 0}).code
        == errc::node_not_found);
}

TEST_CASE("a node is removed when it is drained and empty") {
  auto map = placed_on_both();
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, true, 0}).code
        == errc::conflict);
  map.nodes[1].state = node_state::draining;
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, true, 0}).code
        == errc::conflict);
  map.placement.clear();
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, true, 1}).code
        == errc::conflict);
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, true, {}}).code
        == errc::unavailable);
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, false, {}}).code
        == errc::none);
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, true, 0}).code
        == errc::none);
}

TEST_CASE(
  "a node is removed when it is unreachable and the others have a quorum") {
  auto map = placed_on_both();
  map.nodes.push_back({node_id{2}, node_state::active, "c:1", "http://c", 1});
  for (auto& row : map.placement)
    row.nodes = {node_id{0}, node_id{1}, node_id{2}};
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, true, 0}).code
        == errc::conflict);
  CHECK(validate_admin_op(admin_op::remove, {map, node_id{1}, false, 0}).code
        == errc::none);
  const auto second_away = [](node_id node) { return node == node_id{0}; };
  auto no = validate_admin_op(admin_op::remove,
                              {map, node_id{1}, false, 0, second_away});
  CHECK(no.code == errc::conflict);
  map.placement[3].nodes = {node_id{1}};
  no = validate_admin_op(admin_op::remove, {map, node_id{1}, false, 0});
  CHECK(no.code == errc::conflict);
  CHECK(no.text.find("shard 3") != std::string::npos);
}

TEST_CASE("a node that may have the only copy of a shard cannot be removed") {
  auto map = placed_on_both();
  map.nodes.push_back({node_id{2}, node_state::active, "c:1", "http://c", 1});
  // Shard 3 is still moving from node 0 to the two other nodes.
  for (auto& row : map.placement)
    row.nodes = {node_id{1}, node_id{2}};
  operator_facts facts{map, node_id{0}};
  facts.led = [](shard_id shard) { return shard != shard_id{3}; };
  auto no = validate_admin_op(admin_op::remove, facts);
  CHECK(no.code == errc::unavailable);
  CHECK(no.text.find("shard 3") != std::string::npos);
  map.nodes[0].state = node_state::draining;
  CHECK(validate_admin_op(admin_op::remove, facts).code == errc::unavailable);
  facts.led = [](shard_id) { return true; };
  CHECK(validate_admin_op(admin_op::remove, facts).code == errc::none);
}

} // namespace control_planner_test
