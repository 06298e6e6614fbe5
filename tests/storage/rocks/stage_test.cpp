// Tests the receiving side of a Raft snapshot transfer.
#include "tests/fixtures/results.hpp"
#include "tests/storage/rocks/snapshot_sides.hpp"

#include <doctest/doctest.h>

#include <atomic>
#include <string>
#include <thread>
#include <vector>

namespace stage_test {

using namespace caucus;
using namespace caucus::storage;
using two_nodes = test::snapshot_sides;

TEST_CASE_FIXTURE(two_nodes,
                  "a replica gets all rows and continues from there") {
  for (int i = 0; i < 5; ++i)
    from.say(std::to_string(i));
  auto meta = offer();
  from.say("after the freeze");
  CHECK(pull(meta) == 1);
  CHECK(to.snapshots.staged(shard) == meta);
  CHECK(to.head() == 0); // staged tables are not visible before the install
  REQUIRE(to.install(meta));
  CHECK_FALSE(to.snapshots.staged(shard));
  CHECK(to.head() == 5);
  CHECK(to.messages() == 5);
  auto found = to.load();
  CHECK(found.replica == replica_id{5});
  CHECK(found.applied == meta.index);
  CHECK(found.snapshot == meta);
  CHECK(found.entries.empty());
  // The snapshot includes the idempotency keys, so a retry is recognised.
  CHECK_FALSE(to.say("3").fresh);
  CHECK(test::position_in(to.say("after the freeze")).seq == message_seq{6});
}

TEST_CASE_FIXTURE(two_nodes, "a deleted conversation is in no later snapshot") {
  const auto& group = test::snapshot_side::group;
  for (int i = 0; i < 5; ++i)
    from.say(std::to_string(i));
  const auto before = offer();
  from.put(test::entry_of(
    from.applied() + 1, 1,
    {delete_conversation{group, test::snapshot_side::ann, true}}));
  CHECK(from.messages() == 0);
  pull(before);
  REQUIRE(to.install(before));
  CHECK(to.messages() == 5);
  const auto later = offer(0, log_index{from.applied()});
  pull(later);
  REQUIRE(to.install(later));
  CHECK(to.messages() == 0);
  CHECK_FALSE(to.store.conversation(group));
  // If the deleted conversation is recreated, both nodes give it the same seq.
  from.make_group();
  to.make_group();
  CHECK(to.head() == 7);
  CHECK(to.store.conversation(group) == from.store.conversation(group));
}

TEST_CASE_FIXTURE(two_nodes,
                  "an install replaces the old tables and clears the caches") {
  auto old = offer();
  pull(old);
  REQUIRE(to.install(old));
  to.say("mine"); // loads the conversation's rows into the cache
  std::vector<log_write> entries{
    {.shard = shard,
     .entries = {test::entry_with(3, 1, entry_kind::barrier, ""),
                 test::entry_with(4, 1, entry_kind::barrier, "")}}};
  REQUIRE(to.db->log().write(entries));
  from.say("one");
  from.say("two");
  auto meta = offer(0, log_index{4});
  pull(meta);
  REQUIRE(to.install(meta));
  CHECK(to.head() == 2);
  CHECK(to.load().entries.empty());
  CHECK(test::position_in(to.say("mine")).seq == message_seq{3});
  // `sweep` deletes only the tables that the snapshot has replaced.
  REQUIRE(to.snapshots.sweep());
  CHECK(to.messages() == 3);
}

TEST_CASE_FIXTURE(two_nodes, "a new fetch discards the previous one") {
  from.say("one");
  auto first = offer();
  pull(first);
  from.say("two");
  auto second = offer(0, log_index{first.index.value() + 1});
  to.snapshots.begin(shard, second);
  CHECK_FALSE(to.snapshots.staged(shard));
  CHECK_FALSE(to.install(first));
  CHECK_FALSE(to.install(second)); // the second snapshot is incomplete
  pull(second);
  REQUIRE(to.snapshots.sweep());
  REQUIRE(to.install(second));
  CHECK(to.messages() == 2);
}

TEST_CASE_FIXTURE(two_nodes,
                  "data that was staged for a dropped replica is discarded") {
  from.say("one");
  auto meta = offer();
  chunk_rows rows;
  REQUIRE(from.snapshots.read(shard, meta.index, "", 0, rows));
  to.snapshots.begin(shard, meta);
  REQUIRE(to.db->log().drop(shard));
  snapshot_store::staging how{};
  REQUIRE(to.snapshots.stage(shard, rows.rows, how));
  CHECK(how == snapshot_store::staging::given_up);
  REQUIRE(to.snapshots.complete(shard));
  CHECK_FALSE(to.snapshots.staged(shard));
  // A new replica starts empty, and deleting the old replica's tables (`sweep`)
  // does not affect it.
  REQUIRE(to.db->log().create(shard, replica_id{6}, nullptr));
  to.make_group();
  to.say("mine");
  REQUIRE(to.snapshots.sweep());
  CHECK(to.messages() == 1);
  pull(meta);
  REQUIRE(to.install(meta));
  CHECK(to.messages() == 1);
  CHECK(to.load().replica == replica_id{6});
}

TEST_CASE_FIXTURE(two_nodes,
                  "a chunk with a malformed row is refused completely") {
  auto meta = offer();
  chunk_rows rows;
  REQUIRE(from.snapshots.read(shard, meta.index, "", 0, rows));
  to.snapshots.begin(shard, meta);
  snapshot_store::staging how{};
  for (std::size_t size = 1; size < rows.rows.size(); size += 7) {
    REQUIRE(to.snapshots.stage(shard, rows.rows.substr(0, size), how));
    // Only the checksum can detect a truncation exactly between two rows.
    if (how == snapshot_store::staging::good)
      continue;
    CHECK(how == snapshot_store::staging::malformed);
  }
  REQUIRE(to.snapshots.stage(shard, std::string(8, '\0'), how));
  CHECK(how == snapshot_store::staging::malformed);
  REQUIRE(to.snapshots.stage(shard, "", how));
  CHECK(how == snapshot_store::staging::good);
}

TEST_CASE_FIXTURE(two_nodes, "readers never see half of an install") {
  for (int i = 0; i < 50; ++i)
    from.say(std::to_string(i));
  auto meta = offer();
  pull(meta);
  REQUIRE(to.install(meta));
  std::atomic<bool> done{false};
  std::atomic<int> wrong{0};
  std::thread reader{[&] {
    while (!done)
      if (to.head() < 50 || to.messages() < 50)
        ++wrong;
  }};
  for (int round = 0; round < 20; ++round) {
    from.say("round " + std::to_string(round));
    auto next = offer(0, log_index{from.applied()});
    pull(next);
    REQUIRE(to.install(next));
    REQUIRE(to.snapshots.sweep());
  }
  done = true;
  reader.join();
  CHECK(wrong == 0);
  CHECK(to.messages() == 70);
}

} // namespace stage_test
