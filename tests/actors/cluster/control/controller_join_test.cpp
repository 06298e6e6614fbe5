// Tests how nodes join, and that a repeated join with the same address writes
// no Raft log entry.
#include "tests/fixtures/cluster/controller_node.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace caucus::test::controller_join_test {
namespace {

/// Returns the index of the control group's last Raft log entry.
log_index written_by(controller_node& node) {
  const auto seen
    = node.ask<replica_status>(node.control, read_status{control_shard});
  REQUIRE(seen);
  return seen->last;
}

errc response_to(controller_node& node, const join_request& request) {
  const auto response = node.ask<join_response>(node.controller, request);
  return response ? errc::none : to_errc(response.error());
}

TEST_CASE_FIXTURE(controller_node,
                  "a node that repeats its known address writes no log entry") {
  advance(4 * limits::control_interval);
  REQUIRE(admit(11) == node_id{1});
  auto known = wish(11);
  known.wanted = node_id{1};
  auto outsider = wish(12); // requests a node id that is already taken
  outsider.wanted = node_id{1};
  REQUIRE(response_to(*this, outsider) == errc::node_taken);
  const auto before = written_by(*this);
  for (int i = 0; i < 5; ++i) {
    CHECK(response_to(*this, known) == errc::none);
    CHECK(response_to(*this, wish(11)) == errc::none);
    CHECK(response_to(*this, outsider) == errc::node_taken);
    advance(limits::control_interval);
  }
  CHECK(written_by(*this) == before);
  known.cluster_address = "c:1";
  CHECK(response_to(*this, known) == errc::none);
  CHECK(written_by(*this).value() == before.value() + 1);
  CHECK(written().nodes[1].cluster_address == "c:1");
}

TEST_CASE_FIXTURE(
  controller_node,
  "a single node ends when it meets a member that it has never admitted") {
  advance(4 * limits::control_interval);
  auto member = wish(11);
  member.wanted = node_id{1};
  member.is_member = true;
  CHECK(response_to(*this, member) == errc::node_taken);
  CHECK(written().nodes.size() == 1);
  CHECK(fatal.lines->size() == 1);
}

TEST_CASE_FIXTURE(
  outer_node,
  "an address that is not in the map yet is dialed only for a while") {
  tell(controller, map_of({"a:1", "b:1"}, 5));
  auto moved = wish(11);
  moved.wanted = node_id{1};
  CHECK(response_to(*this, moved) == errc::unavailable); // there is no leader
  REQUIRE_FALSE(got->all<cluster_map>().empty());
  CHECK(got->all<cluster_map>().back().nodes[1].cluster_address == "b:11");
  advance(limits::link_retry_max + limits::link_connect_timeout);
  CHECK(got->all<cluster_map>().back().nodes[1].cluster_address == "b:11");
  advance(limits::link_hello_timeout + limits::control_tick);
  CHECK(got->all<cluster_map>().back().nodes[1].cluster_address == "b:1");
}

TEST_CASE_FIXTURE(
  outer_node,
  "discovery is not used if the address in the map belongs to another node") {
  link(node_id{1});
  SUBCASE("a peer") {
    tell(controller, map_of({"a:1", "b:1", "b:1"}, 5));
  }
  SUBCASE("this one") {
    tell(controller, map_of({"a:1", "b:1", "a:1"}, 5));
  }
  advance(4 * limits::control_interval);
  // The node has not tried to connect to any peer.
  CHECK(got->all<std::string>().empty());
}

TEST_CASE_FIXTURE(
  outer_node,
  "a node that cannot be reached at its address is searched for by discovery") {
  link(node_id{1});
  addresses = {"c:1", "b:1"};              // discovery finds these addresses
  got->respond = [](const caf::message&) { // every connection attempt fails
    return caf::make_message(caf::make_error(errc::unavailable));
  };
  tell(controller, map_of({"a:1", "b:1", "b:2"}, 5));
  advance(8 * limits::control_interval);
  const auto dialed = got->all<std::string>();
  CHECK(std::count(dialed.begin(), dialed.end(), "b:2") > 0);
  CHECK(std::count(dialed.begin(), dialed.end(), "c:1") > 0);
  CHECK(std::count(dialed.begin(), dialed.end(), "b:1") == 0);
}

} // namespace
} // namespace caucus::test::controller_join_test
