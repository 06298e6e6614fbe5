// Tests the store of the Raft logs.
#include "storage/rocks/log_store.hpp"
#include "tests/fixtures/results.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>

#include <string>

namespace log_store_test {

using namespace caucus;
using namespace caucus::storage;
using test::entry_with;

namespace {

const shard_id shard{7};

log_entry entry(std::uint64_t index, std::uint64_t term, std::string payload) {
  return entry_with(index, term, entry_kind::command, std::move(payload));
}

struct log_fixture {
  log_fixture() {
    auto first = entry_with(1, 1, entry_kind::change, "conf");
    REQUIRE(log.create(shard, replica_id{42}, &first));
  }

  void write(log_write write) {
    write.shard = shard;
    std::vector<log_write> all{std::move(write)};
    REQUIRE(log.write(all));
    REQUIRE(log.sync());
  }

  shard_log load() {
    shard_log found;
    auto status = log.load(shard, found);
    REQUIRE_MESSAGE(status, status.error_or({}).message);
    return found;
  }

  std::string read(std::uint64_t from, std::uint64_t to,
                   std::size_t bytes_max = 1 << 20) {
    std::vector<log_entry> found;
    REQUIRE(log.read(shard, log_index{from}, log_index{to}, bytes_max, found));
    std::string text;
    for (const auto& one : found)
      text += std::to_string(one.index.value()) + *one.payload + " ";
    return text;
  }

  std::unique_ptr<database> db = test::open_in_memory();
  log_store& log = db->log();
};

} // namespace

TEST_CASE_FIXTURE(log_fixture, "a new replica finds its first entry") {
  auto found = load();
  CHECK(found.replica == replica_id{42});
  CHECK(found.state == hard_state{log_term{1}, replica_id{0}});
  CHECK_FALSE(found.snapshot);
  CHECK(found.applied == log_index{0});
  REQUIRE(found.entries.size() == 1);
  CHECK(found.entries[0].kind == entry_kind::change);
  CHECK(*found.entries[0].payload == "conf");
}

TEST_CASE_FIXTURE(log_fixture, "a shard can be created only once") {
  auto first = entry_with(1, 1, entry_kind::change, "other");
  CHECK_FALSE(log.create(shard, replica_id{43}, &first));
  CHECK(load().replica == replica_id{42});
}

TEST_CASE_FIXTURE(log_fixture, "a shard that never started is empty") {
  shard_log found;
  found.replica = replica_id{1};
  REQUIRE(log.load(shard_id{8}, found));
  CHECK(found.replica == replica_id{0});
  CHECK(found.entries.empty());
}

TEST_CASE_FIXTURE(log_fixture, "entries are loaded without their payload") {
  write({.state = hard_state{log_term{2}, replica_id{42}},
         .entries = {entry(2, 2, "a"), entry(3, 2, "b"),
                     entry_with(4, 2, entry_kind::barrier, "")}});
  auto found = load();
  CHECK(found.state == hard_state{log_term{2}, replica_id{42}});
  REQUIRE(found.entries.size() == 4);
  CHECK(found.entries[2].index == log_index{3});
  CHECK(found.entries[2].term == log_term{2});
  REQUIRE(found.entries[2].payload);
  CHECK(found.entries[2].payload->empty());
  CHECK(found.entries[3].kind == entry_kind::barrier);
  CHECK(read(1, 9) == "1conf 2a 3b 4 ");
  CHECK(read(2, 3) == "2a 3b ");
  CHECK(read(5, 9).empty());
}

TEST_CASE_FIXTURE(log_fixture,
                  "a read stops at its byte limit, after at least one entry") {
  std::string big(1000, 'x');
  write({.entries = {entry(2, 1, big), entry(3, 1, big), entry(4, 1, big)}});
  CHECK(read(2, 4, 1) == "2" + big + " ");
  CHECK(read(2, 4, 2500) == "2" + big + " 3" + big + " ");
}

TEST_CASE_FIXTURE(log_fixture,
                  "truncated entries are gone, also within a batch") {
  write({.entries = {entry(2, 1, "a"), entry(3, 1, "b"), entry(4, 1, "c")}});
  write({.truncate_from = log_index{3}, .entries = {entry(3, 2, "B")}});
  CHECK(read(1, 9) == "1conf 2a 3B ");
  write({.truncate_from = log_index{3}});
  CHECK(load().entries.size() == 2);
}

TEST_CASE_FIXTURE(log_fixture, "a compacted log begins after its snapshot") {
  write({.entries = {entry(2, 1, "a"), entry(3, 1, "b"), entry(4, 1, "c")}});
  snapshot_meta meta{log_index{3}, log_term{1}, "conf", log_index{1}};
  write({.snapshot = meta, .compact_to = log_index{3}});
  auto found = load();
  REQUIRE(found.snapshot);
  CHECK(*found.snapshot == meta);
  REQUIRE(found.entries.size() == 1);
  CHECK(found.entries[0].index == log_index{4});
  CHECK(read(4, 4) == "4c ");
}

TEST_CASE_FIXTURE(log_fixture, "shards in one batch do not affect each other") {
  std::vector<log_write> all{
    {.shard = shard, .entries = {entry(2, 1, "a")}},
    {.shard = shard_id{8}, .entries = {entry(1, 1, "z")}}};
  REQUIRE(log.write(all));
  all = {{.shard = shard, .truncate_from = log_index{1}}};
  REQUIRE(log.write(all));
  CHECK(read(1, 9).empty());
  shard_log found;
  REQUIRE(log.load(shard_id{8}, found));
  CHECK(found.entries.size() == 1);
}

TEST_CASE_FIXTURE(log_fixture,
                  "a gap in the log is refused when writing and when loading") {
  std::vector<log_write> hole{
    {.shard = shard, .entries = {entry(2, 1, "a"), entry(4, 1, "b")}}};
  CHECK_FALSE(log.write(hole));
  CHECK(load().entries.size() == 1);
  // A gap between two writes is detected only on loading, because the store
  // does not track where the Raft log ends.
  write({.entries = {entry(5, 1, "x")}});
  shard_log found;
  auto status = log.load(shard, found);
  CHECK(status.error().message
        == "the Raft log of shard 7 is damaged: an entry is missing before 5");
}

TEST_CASE_FIXTURE(log_fixture, "an empty replica has only its id") {
  REQUIRE(log.create(shard_id{8}, replica_id{43}, nullptr));
  write({.entries = {entry(2, 1, "a")}});
  shard_log found;
  REQUIRE(log.load(shard_id{8}, found));
  CHECK(found.replica == replica_id{43});
  CHECK(found.state == hard_state{});
  CHECK_FALSE(found.snapshot);
  CHECK(found.entries.empty());
  CHECK(found.applied == log_index{});
  CHECK_FALSE(log.create(shard_id{8}, replica_id{44}, nullptr));
}

TEST_CASE_FIXTURE(log_fixture, "a dropped replica leaves nothing behind") {
  auto& state = db->state();
  test::applier apply{*db};
  user_id ann{"ann"};
  for (int i = 0; shard_of(ann) != shard; ++i)
    ann = user_id{"ann" + std::to_string(i)};
  write({.state = hard_state{log_term{2}, replica_id{42}},
         .entries = {entry(2, 2, "a")},
         .snapshot = snapshot_meta{log_index{1}, log_term{1}, "conf"}});
  apply(ann, create_user{ann, "Ann", "hash", 1});
  REQUIRE(log.create(shard_id{8}, replica_id{43}, nullptr));
  REQUIRE(log.drop(shard));
  auto found = load();
  CHECK(found.replica == replica_id{});
  CHECK(found.state == hard_state{});
  CHECK_FALSE(found.snapshot);
  CHECK(found.entries.empty());
  CHECK(state.applied(shard) == log_index{});
  CHECK_FALSE(state.user(ann));
  // The neighbouring shard keeps its data, and a new replica sees no old data.
  REQUIRE(log.load(shard_id{8}, found));
  CHECK(found.replica == replica_id{43});
  REQUIRE(log.create(shard, replica_id{45}, nullptr));
  CHECK(apply(ann, create_user{ann, "Eve", "hash", 2}).fresh);
  CHECK(state.user(ann)->name == "Eve");
  CHECK(state.applied(shard) == log_index{1});
}

TEST_CASE_FIXTURE(log_fixture, "caches forget a dropped shard") {
  test::applier apply{*db};
  conv_id conv{"g:1"};
  for (int i = 2; shard_of(conv) != shard; ++i)
    conv = conv_id{"g:" + std::to_string(i)};
  user_id ann{"ann"};
  create_conversation make{conv, conv_kind::group, ann, "", {ann}, 1};
  append_message say{conv, ann, "c1", "{}", {}, message_id{1}};
  apply(conv, make);
  CHECK(test::position_in(apply(conv, say)).seq
        == message_seq{1}); // now the row is in the cache
  REQUIRE(log.drop(shard));
  CHECK(apply(conv, say).error == errc::conv_not_found);
}

TEST_CASE_FIXTURE(log_fixture,
                  "jobs can drop and create shards in the writer's batch") {
  std::vector<log_write> all{{.shard = shard, .entries = {entry(2, 1, "a")}},
                             {.shard = shard, .drop = true},
                             {.shard = shard, .create = replica_id{43}},
                             {.shard = shard_id{8}, .create = replica_id{44}}};
  REQUIRE(log.write(all));
  CHECK(load().replica == replica_id{43});
  CHECK(load().entries.empty());
  // Creating the shard's replica a second time fails.
  all = {{.shard = shard_id{8}, .create = replica_id{45}}};
  CHECK(log.write(all).error().message
        == "shard 8: already exists as replica 44");
}

TEST_CASE_FIXTURE(log_fixture, "a snapshot that was not staged is refused") {
  std::vector<log_write> all{
    {.shard = shard,
     .install = snapshot_meta{log_index{9}, log_term{1}, "conf"}}};
  CHECK(log.write(all).error().message
        == "shard 7: the snapshot to install has not been fully received");
  CHECK(load().entries.size() == 1);
}

TEST_CASE("an empty write succeeds") {
  auto db = test::open_in_memory();
  CHECK(db->log().write({}));
  CHECK(db->log().sync());
}

} // namespace log_store_test
