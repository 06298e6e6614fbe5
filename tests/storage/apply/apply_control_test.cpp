// Tests the Raft commands for cluster membership, replica placement and
// settings.
#include "model/limits.hpp"
#include "storage/apply/state_machine.hpp"
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace apply_control_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

struct of_control : test::machine_fixture {
  of_control() : machine_fixture(control_shard) {}

  node_id admit(const std::string& address) {
    auto result = run(admit_node{address, "http://" + address});
    REQUIRE(result.fresh);
    return test::content_of<admission_result>(result).node;
  }

  std::uint64_t version() {
    auto found = row<control_row>(keys.control());
    return found ? found->version : 0;
  }
};

const std::vector<node_id> just_zero{node_id{0}};

} // namespace

TEST_CASE_FIXTURE(of_control, "nodes are numbered from zero") {
  CHECK(admit("a:1") == node_id{0});
  CHECK(admit("b:1") == node_id{1});
  auto found = row<node_record>(keys.node(node_id{1}));
  REQUIRE(found);
  CHECK(found->row.state == node_state::active);
  CHECK(found->row.cluster_address == "b:1");
  CHECK(found->row.client_url == "http://b:1");
}

TEST_CASE_FIXTURE(of_control,
                  "a requested number is given once and never again") {
  CHECK(
    test::content_of<admission_result>(run(admit_node{"a:1", "", node_id{7}}))
      .node
    == node_id{7});
  CHECK(run(admit_node{"b:1", "", node_id{7}}).error == errc::node_taken);
  run(set_node_state{node_id{7}, node_state::removed});
  CHECK(run(admit_node{"b:1", "", node_id{7}}).error == errc::node_taken);
  // The next node gets the lowest number that was never used.
  CHECK(admit("c:1") == node_id{0});
}

TEST_CASE_FIXTURE(of_control, "the number of a removed node is not reused") {
  admit("a:1");
  run(set_node_state{node_id{0}, node_state::removed});
  CHECK(admit("a:1") == node_id{1});
}

TEST_CASE_FIXTURE(of_control, "a repeated join gets the same number") {
  admit_node join{.cluster_address = "a:1", .attempt = 42};
  CHECK(test::content_of<admission_result>(apply(join)).node == node_id{0});
  CHECK(apply(join)
        == apply_result{.content
                        = admission_result{node_id{0}}}); // in the same batch
  end_batch();
  auto before = rows.committed;
  CHECK(run(join) == apply_result{.content = admission_result{node_id{0}}});
  CHECK(rows.committed == before);
  join.attempt = 43;
  CHECK(test::content_of<admission_result>(run(join)).node == node_id{1});
}

TEST_CASE_FIXTURE(
  of_control,
  "when all numbers are used, those of forgotten nodes are given out") {
  for (std::uint16_t i = 0; i < limits::node_count_max; ++i)
    rows.committed[keys.node(node_id{i})] = encode(node_record{});
  CHECK(run(admit_node{"a:1"}).error == errc::node_taken);
  run(forget_node{node_id{9}, version()});
  run(forget_node{node_id{4}, version()});
  CHECK(admit("a:1") == node_id{9});
  CHECK(row<node_record>(keys.node(node_id{9}))->row.since_ms > 0);
}

TEST_CASE_FIXTURE(of_control, "a forgotten node can be removed permanently") {
  const admit_node join{"a:1", "", node_id{0}, 5, 42};
  run(join);
  run(forget_node{node_id{0}, version()});
  const set_node_state remove{node_id{0}, node_state::removed};
  cluster_version = version_1_0;
  CHECK(run(remove).error == errc::node_not_found);
  cluster_version = version_1_1;
  CHECK(run(remove).fresh);
  CHECK(row<node_record>(keys.node(node_id{0}))->is_listed());
  run(join);
  CHECK(row<node_record>(keys.node(node_id{0}))->row.state
        == node_state::removed);
}

TEST_CASE_FIXTURE(of_control, "a forgotten node returns under its number") {
  const admit_node join{"a:1", "", node_id{0}, 5, 42};
  run(join);
  CHECK(run(forget_node{node_id{0}, version() + 1}).error == errc::unavailable);
  CHECK(run(forget_node{node_id{0}, version()}).fresh);
  const place_shards place{{{shard_id{1}, just_zero}}};
  CHECK(run(place).error == errc::node_not_found);
  CHECK(admit("b:1") == node_id{1});
  CHECK(test::content_of<admission_result>(run(join)).node == node_id{0});
  CHECK(run(place).fresh);
}

TEST_CASE_FIXTURE(
  of_control,
  "a new node supersedes the one at its address, until that reports") {
  const auto is_superseded = [this](node_id node) {
    return row<node_record>(keys.node(node))->row.is_superseded;
  };
  const auto old = admit("a:1");
  const auto other = admit("b:1");
  CHECK_FALSE(is_superseded(admit("a:1")));
  CHECK_FALSE(is_superseded(other));
  CHECK(is_superseded(old));
  run(set_node_address{old, "c:1", ""});
  CHECK_FALSE(is_superseded(old));
}

TEST_CASE_FIXTURE(of_control, "invalid nodes are refused") {
  CHECK(run(admit_node{""}).error == errc::bad_request);
  CHECK(run(admit_node{std::string(limits::address_bytes_max + 1, 'x')}).error
        == errc::bad_request);
  CHECK(run(admit_node{"a:1", "", node_id{limits::node_count_max}}).error
        == errc::bad_request);
  CHECK(rows.committed.empty());
}

TEST_CASE_FIXTURE(
  of_control,
  "a node can drain, become active again, and be removed for good") {
  admit("a:1");
  auto state = [this] { return row<node_record>(keys.node(node_id{0}))->row; };
  CHECK(run(set_node_state{node_id{0}, node_state::draining}).fresh);
  CHECK(state().state == node_state::draining);
  CHECK(run(set_node_state{node_id{0}, node_state::active}).fresh);
  CHECK_FALSE(run(set_node_state{node_id{0}, node_state::active}).fresh);
  CHECK(run(set_node_state{node_id{0}, node_state::removed}).fresh);
  CHECK(run(set_node_state{node_id{0}, node_state::active}).error
        == errc::node_not_found);
  CHECK(run(set_node_address{node_id{0}, "b:1", ""}).error
        == errc::node_not_found);
  CHECK(state().state == node_state::removed);
  CHECK(run(set_node_state{node_id{9}, node_state::active}).error
        == errc::node_not_found);
}

TEST_CASE_FIXTURE(of_control, "a node can change its address") {
  admit("a:1");
  CHECK(run(set_node_address{node_id{0}, "b:1", "http://b"}).fresh);
  CHECK_FALSE(run(set_node_address{node_id{0}, "b:1", "http://b"}).fresh);
  CHECK(run(set_node_address{node_id{0}, "", ""}).error == errc::bad_request);
  auto found = row<node_record>(keys.node(node_id{0}));
  CHECK(found->row.cluster_address == "b:1");
  CHECK(found->row.client_url == "http://b");
}

TEST_CASE_FIXTURE(of_control, "only the named shards are placed") {
  admit("a:1");
  admit("b:1");
  std::vector both{node_id{1}, node_id{0}};
  CHECK(
    run(place_shards{{{shard_id{3}, both}, {control_shard, just_zero}}}).fresh);
  CHECK(run(place_shards{{{shard_id{3}, just_zero}}}).fresh);
  CHECK_FALSE(run(place_shards{{{shard_id{3}, just_zero}}}).fresh);
  CHECK(row<placement_row>(keys.placement(shard_id{3}))->nodes == just_zero);
  CHECK(row<placement_row>(keys.placement(control_shard))->nodes == just_zero);
}

TEST_CASE_FIXTURE(of_control,
                  "one invalid row leaves the whole placement unchanged") {
  admit("a:1");
  admit("b:1");
  run(set_node_state{node_id{1}, node_state::removed});
  auto before = rows.committed;
  auto rejected = [&](placement_row wrong) {
    return run(place_shards{{{shard_id{1}, just_zero}, std::move(wrong)}})
      .error;
  };
  CHECK(rejected({shard_id{2}, {}}) == errc::bad_request);
  CHECK(rejected({shard_id{2}, {node_id{0}, node_id{0}}}) == errc::bad_request);
  CHECK(rejected({shard_id{limits::raft_group_count}, just_zero})
        == errc::bad_request);
  CHECK(rejected({shard_id{2}, {node_id{0}, node_id{1}}})
        == errc::node_not_found);
  CHECK(rejected({shard_id{2}, {node_id{5}}}) == errc::node_not_found);
  CHECK(rows.committed == before);
}

TEST_CASE_FIXTURE(of_control,
                  "settings can change, but the cluster's id cannot") {
  CHECK(run(set_setting{"token_secret", "one"}).fresh);
  CHECK_FALSE(run(set_setting{"token_secret", "one"}).fresh);
  CHECK(run(set_setting{"token_secret", "two"}).fresh);
  CHECK(row<setting_record>(keys.setting("token_secret"))->value == "two");
  std::string id{setting_cluster_id};
  CHECK(run(set_setting{id, "7"}).fresh);
  CHECK_FALSE(run(set_setting{id, "7"}).fresh);
  CHECK(run(set_setting{id, "8"}).error == errc::conflict);
  CHECK(run(set_setting{"", "x"}).error == errc::bad_request);
  run(set_setting{"token_secret", ""});
  CHECK_FALSE(row<setting_record>(keys.setting("token_secret")));
  CHECK(
    run(set_setting{"x", std::string(limits::setting_value_bytes_max + 1, 'x')})
      .error
    == errc::bad_request);
}

TEST_CASE_FIXTURE(of_control,
                  "the version of the map is the index of its last change") {
  CHECK(version() == 0);
  // Raft log entry 1 does not change the cluster map.
  run(set_setting{"token_secret", "one"});
  CHECK(version() == 0);
  admit("a:1"); // entry 2
  CHECK(version() == 2);
  run(set_node_state{node_id{0}, node_state::active}); // changes nothing
  CHECK(version() == 2);
  run(place_shards{{{shard_id{1}, just_zero}}});
  CHECK(version() == 4);
  run(set_setting{std::string{setting_cluster_id}, "7"});
  CHECK(version() == 5);
}

TEST_CASE_FIXTURE(of_control, "keys are part of the map, and can be removed") {
  const auto stored
    = [this] { return row<setting_record>(keys.setting("key/a")).has_value(); };
  CHECK(run(set_setting{"key/a", "one", ""}).fresh);
  CHECK(version() == 1);
  CHECK(stored());
  CHECK_FALSE(run(set_setting{"key/a", "one", ""}).fresh); // a retry
  CHECK(version() == 1);
  CHECK(run(set_setting{"key/a", ""}).fresh);
  CHECK(version() == 3);
  CHECK_FALSE(stored());
  CHECK_FALSE(run(set_setting{"key/a", ""}).fresh);
  CHECK(run(set_setting{"key/a", ""}).error == errc::none);
  CHECK(version() == 3);
}

TEST_CASE_FIXTURE(of_control,
                  "a setting can be changed only if it is still the same") {
  run(set_setting{"key/a", "one"});
  CHECK(run(set_setting{"key/a", "two", ""}).error == errc::conflict);
  CHECK(run(set_setting{"key/a", "two", "three"}).error == errc::conflict);
  CHECK(run(set_setting{"key/a", "two", "one"}).fresh);
  run(set_setting{"key/a", ""});
  // A late last-used update must not recreate a removed API key.
  CHECK(run(set_setting{"key/a", "three", "two"}).error == errc::conflict);
  CHECK_FALSE(row<setting_record>(keys.setting("key/a")));
}

TEST_CASE_FIXTURE(of_control, "the number of keys is limited") {
  const auto name = [](std::size_t i) { return "key/" + std::to_string(i); };
  for (std::size_t i = 0; i < limits::keys_max; ++i)
    CHECK(run(set_setting{name(i), "x"}).fresh);
  // Another change to the cluster map must preserve the API key count.
  admit("a:1");
  CHECK(run(set_setting{name(limits::keys_max), "x"}).error == errc::too_large);
  CHECK(run(set_setting{name(0), "y"}).fresh);
  CHECK(run(set_setting{name(0), ""}).fresh);
  CHECK(run(set_setting{name(limits::keys_max), "x"}).fresh);
  const std::string longest(limits::user_bytes_max, 'a');
  CHECK(run(set_setting{name(1), ""}).fresh);
  CHECK(run(set_setting{"key/" + longest, "x"}).fresh);
}

TEST_CASE_FIXTURE(of_control,
                  "the control group accepts only its own commands") {
  CHECK(run(create_user{user_id{"ann"}, "", "", 0}).error == errc::internal);
  CHECK(run(finish_outbox{{1}}).error == errc::internal);
  CHECK(rows.committed.empty());
}

TEST_CASE("other shards refuse the commands of the control group") {
  test::machine_fixture other{shard_id{3}};
  CHECK(other.run(admit_node{"a:1"}).error == errc::internal);
  CHECK(other.run(set_setting{"a", "b"}).error == errc::internal);
  CHECK(other.rows.committed.empty());
}

TEST_CASE_FIXTURE(of_control,
                  "the cluster version only rises, and the shards stay") {
  CHECK(run(raise_version{{2, 64}, version()}).fresh);
  CHECK(version() == index);
  CHECK(run(raise_version{{1, 64}, version()}) == apply_result{});
  CHECK(run(raise_version{{3, 32}, version()}).error == errc::conflict);
  for (const auto name : {setting_cluster_version, setting_shards})
    CHECK(run(set_setting{std::string{name}, "1"}).error == errc::bad_request);
  CHECK(row<setting_record>(keys.setting(setting_cluster_version))->value
        == "2");
}

TEST_CASE_FIXTURE(of_control,
                  "the version does not rise if a node has just joined") {
  const auto checked = version();
  admit("a:1");
  CHECK(run(raise_version{{2, 64}, checked}).error == errc::unavailable);
}

} // namespace apply_control_test
