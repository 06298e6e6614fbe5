// Tests how the controller sets and raises the cluster version.
#include "actors/services/messaging.hpp"
#include "tests/fixtures/cluster/controller_node.hpp"

#include <doctest/doctest.h>

namespace caucus::test::controller_version_test {
namespace {

constexpr program_format older{2, 2, limits::shard_count};
constexpr program_format newer{2, 3, limits::shard_count};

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
  caf::expected<admin_answer> finish(const caf::message& response
                                     = caf::make_message(replica_status{})) {
    got->answer = [response](const caf::message&) { return response; };
    auto result
      = ask<admin_answer>(controller, admin_call{admin_op::finish_upgrade, {}});
    got->answer = nullptr;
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
  CHECK(services->settings.cluster_version() == first_version);
  report_from(other, newer);
  advance(2 * limits::control_interval);
  const auto answer = finish();
  REQUIRE(answer);
  CHECK(answer->format.version == 3);
  CHECK(answer->nodes.at(1).program == newer);
  CHECK(services->settings.cluster_version() == 3);
  CHECK(maps.back().format.version == 3);
}

TEST_CASE_FIXTURE(
  older_node,
  "a replica rejects a command that needs a higher cluster version") {
  const auto proposal = make_proposal(control_shard, reserve_names{});
  CHECK(error_in(ask<apply_result>(control, proposal))
        == errc::upgrade_pending);
  upgrade();
  REQUIRE(finish());
  CHECK(ask<apply_result>(control, proposal));
}

TEST_CASE_FIXTURE(older_node,
                  "unencrypted cursors expire a week after the upgrade") {
  upgrade();
  REQUIRE(finish());
  services->settings.program.highest = version_1_1;
  advance(2 * limits::control_interval);
  CHECK(written().plain_cursors_end_ms == 0);
  const auto end_ms = services->now() + in_ms(std::chrono::days{7});
  REQUIRE(finish());
  CHECK(maps.back().plain_cursors_end_ms == end_ms);
  services->now = [end_ms] { return end_ms; };
  REQUIRE(finish());
  CHECK(written().plain_cursors_end_ms == end_ms);
}

TEST_CASE_FIXTURE(older_node, "an upgrade is not finished while a node hangs") {
  const auto other = admit(11);
  link(other);
  services->settings.program.highest = version_1_1;
  report_from(other, services->settings.program);
  advance(2 * limits::control_interval);
  CHECK(error_in(finish(caf::make_message(caf::make_error(errc::timeout))))
        == errc::conflict);
  CHECK(written().format.version < version_1_1);
  REQUIRE(finish());
  CHECK(written().format.version == version_1_1);
}

TEST_CASE_FIXTURE(older_node, "an incompatible node gets no node id") {
  upgrade();
  REQUIRE(finish());
  const auto before = written();
  auto request = wish(11);
  for (const auto program : {older, program_format{2, 3, 32}}) {
    request.program = program;
    CHECK(error_in(ask<join_answer>(controller, request))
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

} // namespace
} // namespace caucus::test::controller_version_test
