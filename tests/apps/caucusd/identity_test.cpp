// Tests apps/caucusd/data_directory/identity.hpp.
#include "apps/caucusd/data_directory/identity.hpp"
#include "model/limits.hpp"

#include <doctest/doctest.h>

#include <map>

namespace identity_test {

using namespace caucus;
using namespace caucus::node;

namespace {

std::unique_ptr<storage::database> open_memory() {
  storage::database_options options;
  options.dir = "/caucus";
  options.in_memory = true;
  return storage::database::open(options).value();
}

} // namespace

TEST_CASE(
  "a new data directory has no identity, and a stored one can be read back") {
  const auto db = open_memory();
  REQUIRE(db);
  identity found;
  CHECK(load_identity(db->node(), found));
  CHECK_FALSE(found.node);
  identity kept{node_id{3}, cluster_id{77}, {}};
  kept.map.version = 4;
  kept.map.cluster = cluster_id{77};
  REQUIRE(save_identity(db->node(), kept));
  REQUIRE(load_identity(db->node(), found));
  CHECK(found.node == node_id{3});
  CHECK(found.cluster == cluster_id{77});
  CHECK(found.map == kept.map);
}

TEST_CASE("a damaged identity is reported with the damaged part") {
  const auto db = open_memory();
  identity found;
  SUBCASE("number") {
    REQUIRE(db->node().put("node_id", "1024"));
    CHECK(load_identity(db->node(), found).error()
          == "the stored node id is damaged");
  }
  SUBCASE("cluster") {
    REQUIRE(db->node().put("cluster_id", "x"));
    CHECK(load_identity(db->node(), found).error()
          == "the stored cluster id is damaged");
  }
  SUBCASE("map") {
    REQUIRE(db->node().put("cluster_map", "x"));
    CHECK(load_identity(db->node(), found).error()
          == "the stored cluster map is damaged");
  }
}

TEST_CASE("all join attempts of one data directory have the same number") {
  const auto db = open_memory();
  const auto first = join_attempt(db->node());
  CHECK(first != 0);
  CHECK(join_attempt(db->node()) == first);
}

TEST_CASE("a new node creates its groups once") {
  const auto db = open_memory();
  REQUIRE(begin_raft_groups(db->log(), node_id{5}));
  std::map<std::uint16_t, replica_id> made;
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    shard_log found;
    REQUIRE(db->log().load(shard_id{i}, found));
    CHECK(node_of(found.replica) == node_id{5});
    made[i] = found.replica;
  }
  REQUIRE(begin_raft_groups(db->log(), node_id{5}));
  for (const auto& [i, replica] : made) {
    shard_log found;
    REQUIRE(db->log().load(shard_id{i}, found));
    CHECK(found.replica == replica);
  }
}

TEST_CASE("groups of an interrupted start are deleted") {
  const auto db = open_memory();
  CHECK(forget_groups(db->log()));
  REQUIRE(begin_raft_groups(db->log(), node_id{5}));
  CHECK(forget_groups(db->log()));
  for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
    shard_log found;
    REQUIRE(db->log().load(shard_id{i}, found));
    CHECK(found.replica == replica_id{});
    CHECK(found.entries.empty());
  }
}

TEST_CASE("groups that were in use are kept") {
  const auto db = open_memory();
  REQUIRE(begin_raft_groups(db->log(), node_id{5}));
  log_write used{.shard = shard_id{3}};
  used.entries.push_back({log_index{2}, log_term{2}, entry_kind::barrier,
                          std::make_shared<const std::string>()});
  REQUIRE(db->log().write(std::span{&used, 1}));
  CHECK(forget_groups(db->log()).error()
        == "shard 3 has a Raft log, but no node id is stored");
  shard_log found;
  REQUIRE(db->log().load(shard_id{3}, found));
  CHECK(found.entries.size() == 2);
}

} // namespace identity_test
