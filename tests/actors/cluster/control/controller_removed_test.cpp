// Tests how a node learns that it was removed from the cluster.
#include "tests/fixtures/cluster/controller_node.hpp"

#include <doctest/doctest.h>

namespace caucus::test::controller_removed_test {
namespace {

cluster_map with_peer(cluster_id cluster, std::uint64_t version) {
  auto map = map_of({"a:1", "b:1"}, version);
  map.cluster = cluster;
  map.placement = {{control_shard, {node_id{1}}}};
  return map;
}

TEST_CASE_FIXTURE(outer_node,
                  "a removed node is notified of its removal once") {
  auto map = with_peer(cluster, 5);
  map.nodes[0].state = node_state::removed;
  tell(controller, map);
  run();
  ++map.version;
  tell(controller, map);
  run();
  CHECK(removals == 1);
}

TEST_CASE_FIXTURE(
  controller_node,
  "a removed node is notified of its removal when it reconnects") {
  advance(4 * limits::control_interval);
  link(node_id{1});
  REQUIRE(admit(11) == node_id{1});
  const auto ask_for = [this](admin_op op) {
    return ask<admin_response>(controller, admin_call{op, node_id{1}, false});
  };
  REQUIRE(ask_for(admin_op::drain));
  node_report empty;
  empty.node = node_id{1};
  empty.cluster_address = "b:11";
  empty.client_url = "http://b";
  empty.clients_gone = true;
  tell(controller, empty);
  advance(2 * limits::control_interval);
  REQUIRE(ask_for(admin_op::remove));
  const auto response_to = [this](std::uint64_t attempt) {
    auto request = wish(attempt);
    request.wanted = node_id{1};
    const auto response = ask<join_response>(controller, request);
    return response ? errc::none : to_errc(response.error());
  };
  CHECK(response_to(11) == errc::node_removed);
  // A join request with another attempt id is not from the removed node. It
  // only asks for the same node id.
  CHECK(response_to(12) == errc::node_taken);
}

TEST_CASE_FIXTURE(outer_node,
                  "a node stops only when a peer says that it was removed") {
  const auto gate = spawn<recorder>("gate", got);
  auto verdict = errc::node_taken;
  got->respond = [gate, &verdict](const caf::message& message) {
    if (message.match_elements<std::string>()) // a request to the dialer
      return caf::make_message(as_actor<gate_actor>(gate));
    return caf::make_message(caf::make_error(verdict));
  };
  tell(controller, with_peer(cluster, 5));
  advance(2 * limits::control_interval);
  CHECK_FALSE(got->all<join_request>().empty());
  CHECK(removals == 0);
  verdict = errc::node_removed;
  advance(4 * limits::control_interval);
  CHECK(removals == 1);
  // Break the reference cycle between `got` and `gate`.
  got->respond = nullptr;
}

} // namespace
} // namespace caucus::test::controller_removed_test
