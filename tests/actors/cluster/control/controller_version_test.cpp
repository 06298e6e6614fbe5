// Tests how the controller sets and raises the cluster version.
#include "actors/services/messaging.hpp"
#include "cluster/migration.hpp"
#include "tests/fixtures/cluster/controller_node.hpp"

#include <doctest/doctest.h>

namespace caucus::test::controller_version_test {
namespace {

constexpr program_format older{oldest_served_version - 1, oldest_served_version,
                               limits::shard_count};
constexpr program_format newer{oldest_served_version, newest_version,
                               limits::shard_count};

/// Node 0 has bootstrapped a cluster with an older release.
struct older_node : controller_node {
  older_node() : controller_node(true, older) {
    advance(4 * limits::control_interval);
  }

  void upgrade() {
    services->settings.program = newer;
    advance(2 * limits::control_interval);
  }

  void report_from(node_id node, program_format program) {
    node_report report;
    report.node = node;
    report.cluster_address = "b:11";
    report.client_url = "http://b";
    report.program = program;
    tell(controller, report);
    run();
  }

  /// The other nodes reply to the controller's request with `response`.
  caf::expected<admin_response> finish(const caf::message& response
                                       = caf::make_message(replica_status{})) {
    got->respond = [response](const caf::message&) { return response; };
    auto result = ask<admin_response>(controller,
                                      admin_call{admin_op::finish_upgrade, {}});
    got->respond = nullptr;
    return result;
  }
};

TEST_CASE_FIXTURE(controller_node,
                  "a new cluster has its first node's highest version") {
  advance(4 * limits::control_interval);
  CHECK(written().format
        == cluster_format{newest_version, limits::shard_count});
}

TEST_CASE_FIXTURE(older_node,
                  "the cluster version rises only when all nodes support it") {
  const auto other = admit(11);
  link(other);
  report_from(other, older);
  upgrade();
  report_from(other, older);
  CHECK(error_in(finish()) == errc::conflict);
  CHECK(services->settings.cluster_version() == oldest_served_version);
  report_from(other, newer);
  advance(2 * limits::control_interval);
  const auto response = finish();
  REQUIRE(response);
  CHECK(response->format.version == newest_version);
  CHECK(response->nodes.at(1).program == newer);
  CHECK(services->settings.cluster_version() == newest_version);
  CHECK(maps.back().format.version == newest_version);
}

TEST_CASE_FIXTURE(
  older_node,
  "a replica rejects a command that needs a higher cluster version") {
  auto proposal = make_proposal(control_shard, reserve_names{});
  proposal.needs = newest_version;
  CHECK(error_in(ask<apply_result>(control, proposal))
        == errc::upgrade_pending);
  upgrade();
  REQUIRE(finish());
  CHECK(ask<apply_result>(control, proposal));
}

TEST_CASE("a cluster of any earlier version rises to the lowest served one") {
  for (auto version = first_version; version < newer.lowest; ++version) {
    CAPTURE(int{version});
    controller_node node{true, {version, version, limits::shard_count}};
    node.advance(4 * limits::control_interval);
    REQUIRE(node.written().format.version == version);
    auto map = node.written();
    const auto steps = cluster::plan_migration(map, newer, 1000);
    node.services->settings.program = newer;
    CHECK(node.services->settings.cluster_version() == newer.lowest);
    for (const auto& step : steps) {
      CHECK(node.written().format.version == version); // a crash repeats all
      REQUIRE(node.ask<apply_result>(node.control,
                                     make_proposal(control_shard, step)));
    }
    map = node.written();
    CHECK(map.format.version == newer.lowest);
    CHECK(map.device_leases_start_ms == 1000);
    CHECK(cluster::plan_migration(map, newer, 2000).empty());
  }
}

TEST_CASE_FIXTURE(older_node, "only the operator raises the cluster version") {
  upgrade();
  advance(4 * limits::control_interval);
  CHECK(written().format.version == oldest_served_version);
}

TEST_CASE_FIXTURE(older_node, "an upgrade is not finished while a node hangs") {
  const auto other = admit(11);
  link(other);
  services->settings.program = newer;
  report_from(other, services->settings.program);
  advance(2 * limits::control_interval);
  CHECK(error_in(finish(caf::make_message(caf::make_error(errc::timeout))))
        == errc::conflict);
  CHECK(written().format.version == oldest_served_version);
  REQUIRE(finish());
  CHECK(written().format.version == newest_version);
}

TEST_CASE_FIXTURE(older_node, "an incompatible node gets no node id") {
  upgrade();
  REQUIRE(finish());
  const auto before = written();
  auto request = wish(11);
  for (const auto program :
       {older, program_format{newer.lowest, newer.highest, 32}}) {
    request.program = program;
    CHECK(error_in(ask<join_response>(controller, request))
          == errc::incompatible);
  }
  CHECK(written() == before);
}

TEST_CASE_FIXTURE(outer_node,
                  "a node stops if it does not support the cluster version") {
  tell(controller, cluster_map{.version = 9,
                               .cluster = cluster,
                               .format = {newest_version + 1, 64}});
  run();
  CHECK(incompatibility.ends_with("run a newer Caucus"));
  CHECK(maps.empty());
}

TEST_CASE_FIXTURE(
  outer_node,
  "a node never acts at a cluster version that it no longer serves") {
  const auto receive
    = [this](std::uint64_t map_version, version_number version) {
        tell(controller, cluster_map{.version = map_version,
                                     .cluster = cluster,
                                     .format = {version, limits::shard_count}});
        run();
      };
  SUBCASE(
    "it ignores a map from before the upgrade, as in a partly replayed log") {
    receive(9, oldest_served_version);
    receive(8, oldest_served_version - 1);
    CHECK(incompatibility.empty());
    CHECK(maps.size() == 1);
    CHECK(services->settings.cluster_version() == oldest_served_version);
  }
  SUBCASE("it waits for the migration of an older cluster") {
    receive(9, first_version);
    CHECK(incompatibility.empty());
    CHECK(services->settings.cluster_version() == oldest_served_version);
  }
}

} // namespace
} // namespace caucus::test::controller_version_test
