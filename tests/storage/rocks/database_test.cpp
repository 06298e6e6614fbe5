// Tests opening a database, refusing a wrong one, and restarts.
#include "model/limits.hpp"
#include "model/snowflake.hpp"
#include "storage/format/keys.hpp"
#include "storage/format/records.hpp"
#include "storage/rocks/database.hpp"
#include "support/file.hpp"
#include "tests/storage/directory_fixture.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <thread>

namespace database_test {

using namespace caucus;
using namespace caucus::storage;
using test::directory_fixture;
using test::handles_of;

namespace {

const user_id ann{"ann"};
const conv_id group{"g:1"};

append_message said(const std::string& cid, unix_ms when) {
  return {group, ann, cid, "{}", {}, snowflake::make(when, node_id{1}, 0)};
}

} // namespace

TEST_CASE_FIXTURE(directory_fixture,
                  "a database can be closed and opened again") {
  {
    auto db = open_good();
    test::applier apply{*db};
    apply(ann, create_user{ann, "Ann", "hash", 5});
    apply(group,
          create_conversation{group, conv_kind::group, ann, "", {ann}, 7});
    apply(group, said("c1", snowflake::epoch_ms));
    REQUIRE(db->node().put("node_id", "7"));
    REQUIRE(db->log().sync());
  }
  auto db = open_good();
  CHECK(db->state().user(ann)->name == "Ann");
  CHECK(db->state().conversation(group)->head == message_seq{1});
  CHECK(db->state().applied(shard_of(group)) == log_index{2});
  CHECK(db->node().get("node_id") == "7");
  CHECK_FALSE(db->node().get("other"));
  shard_log found;
  REQUIRE(db->log().load(shard_of(group), found));
  CHECK(found.applied == log_index{2});
  test::applier apply{*db};
  CHECK_FALSE(apply(group, said("c1", snowflake::epoch_ms)).fresh);
}

TEST_CASE_FIXTURE(directory_fixture, "a missing folder is created") {
  auto deep = dir.path() / "a" / "b";
  CHECK(database::open({.dir = deep}));
  CHECK(std::filesystem::is_directory(deep));
}

TEST_CASE_FIXTURE(directory_fixture, "two nodes cannot use the same folder") {
  auto db = open_good();
  rejects("in use by another node");
  db.reset();
  CHECK(open_good());
}

TEST_CASE_FIXTURE(directory_fixture,
                  "a file instead of the folder is reported as unwritable") {
  auto file = dir.path() / "file";
  std::ofstream{file} << "x";
  for (const auto& path : {file, file / "below"}) {
    const auto opened = database::open({.dir = path});
    CHECK_FALSE(opened);
    CHECK(opened.error().find("cannot be written") != std::string::npos);
  }
}

TEST_CASE_FIXTURE(directory_fixture, "a folder of an older schema is refused") {
  {
    auto db = open_good();
    const auto& handles = handles_of(*db);
    REQUIRE(
      handles.db->Put({}, handles.node, schema_key(), encode_fact("5")).ok());
  }
  rejects("written by an older Caucus (schema 5): only the development build");
}

TEST_CASE_FIXTURE(directory_fixture, "a folder of a newer schema is refused") {
  {
    auto db = open_good();
    const auto& handles = handles_of(*db);
    REQUIRE(
      handles.db->Put({}, handles.node, schema_key(), encode_fact("999")).ok());
  }
  rejects("written by a newer Caucus");
}

TEST_CASE_FIXTURE(directory_fixture,
                  "the data directory of an incompatible cluster is rejected") {
  SUBCASE("a newer version") {
    REQUIRE(save_format(open_good()->node(), {99, limits::shard_count}));
    rejects("but the cluster is at version 99");
  }
  SUBCASE("other shards") {
    REQUIRE(save_format(open_good()->node(), {newest_version, 7}));
    rejects("shards, but the cluster has 7");
  }
}

TEST_CASE_FIXTURE(directory_fixture,
                  "the data directory of every earlier version opens") {
  for (auto version = first_version; version <= newest_version; ++version) {
    REQUIRE(save_format(open_good()->node(), {version, limits::shard_count}));
    CHECK(load_cluster_version(open_good()->node()) == version);
  }
}

TEST_CASE_FIXTURE(
  directory_fixture,
  "replaying old entries keeps the directory's cluster version") {
  {
    const auto db = open_good();
    REQUIRE(
      save_format(db->node(), {oldest_served_version, limits::shard_count}));
    const std::vector commands{
      encode_command(raise_version{{first_version, limits::shard_count}, 0})};
    const auto payload = std::make_shared<const std::string>(
      encode_batch(commands, first_version));
    const apply_request request{
      control_shard,
      {{log_index{1}, log_term{1}, entry_kind::command, payload}}};
    std::vector<std::vector<applied_entry>> out;
    REQUIRE(db->writer().apply({&request, 1}, out));
    REQUIRE(db->state().cluster().format.version == first_version);
  }
  CHECK(load_cluster_version(open_good()->node()) == oldest_served_version);
}

TEST_CASE_FIXTURE(directory_fixture,
                  "an entry of a newer version is not applied") {
  const auto db = open_good();
  const auto payload
    = std::make_shared<const std::string>(encode_batch({}, newest_version + 1));
  const apply_request request{
    shard_id{0}, {{log_index{1}, log_term{1}, entry_kind::command, payload}}};
  std::vector<std::vector<applied_entry>> out;
  const auto status = db->writer().apply({&request, 1}, out);
  CHECK(status.error().message.ends_with("run a newer Caucus"));
  CHECK_FALSE(status.error().damaged);
}

TEST_CASE_FIXTURE(directory_fixture,
                  "tables of a newer version count as a newer schema") {
  {
    auto db = open_good();
    rocksdb::ColumnFamilyHandle* made = nullptr;
    auto* rocks = handles_of(*db).db;
    REQUIRE(rocks->CreateColumnFamily({}, "search", &made).ok());
    REQUIRE(rocks->DestroyColumnFamilyHandle(made).ok());
  }
  rejects("written by a newer Caucus");
}

TEST_CASE("an in-memory database leaves nothing behind") {
  test::temp_dir dir;
  auto path = dir.path() / "none";
  CHECK(database::open({.dir = path, .in_memory = true}));
  CHECK_FALSE(std::filesystem::exists(path));
}

TEST_CASE("compaction drops only old dedupe rows") {
  constexpr unix_ms start = snowflake::epoch_ms + 1000;
  constexpr auto age_max = in_ms(limits::dedupe_disk_age_max);
  constexpr auto step = in_ms(limits::log_step_max);
  auto opened = database::open({.dir = "/caucus", .in_memory = true});
  REQUIRE(opened);
  const auto& handles = handles_of(*opened.value());
  test::applier apply{*opened.value()};
  apply(group, create_conversation{group, conv_kind::group, ann, "", {ann}, 7});
  apply(group, said("old", start));
  auto has = [&](std::string_view cid) {
    std::string value;
    data_keys keys{shard_of(group)};
    return handles.db
      ->Get({}, handles.data, keys.dedupe(group, ann, cid), &value)
      .ok();
  };
  auto compact = [&] {
    REQUIRE(handles.db->Flush({}, handles.data).ok());
    rocksdb::CompactRangeOptions all;
    all.bottommost_level_compaction
      = rocksdb::BottommostLevelCompaction::kForce;
    REQUIRE(handles.db->CompactRange(all, handles.data, nullptr, nullptr).ok());
  };
  // Rows expire by the shard's own clock, which advances at most a minute per
  // Raft log entry. So a jump of the wall clock expires nothing.
  apply(group, said("new", start + 2 * age_max));
  compact();
  CHECK(has("old"));
  for (unix_ms t = start; t <= start + age_max; t += step)
    apply(group, said("x", t));
  compact();
  CHECK_FALSE(has("old"));
  CHECK(has("x"));
  CHECK(opened.value()->state().conversation(group)->head >= message_seq{3});
  CHECK(opened.value()
          ->state()
          .messages(group, message_seq{0}, message_seq{9}, 9, false)
          .size()
        >= 3);
}

TEST_CASE("metrics are in the Prometheus format") {
  auto db = test::open_in_memory();
  auto text = db->sizes() + db->counters();
  CHECK(text.find("# TYPE caucus_rocksdb_sst_bytes gauge\n")
        != std::string::npos);
  CHECK(text.find("caucus_rocksdb_memtable_bytes{family=\"raft\"} ")
        != std::string::npos);
  CHECK(text.find("\ncaucus_rocksdb_block_cache_bytes ") != std::string::npos);
  CHECK(text.find("# TYPE caucus_snapshot_chunks_sent_total counter\n")
        != std::string::npos);
  CHECK(text.back() == '\n');
}

} // namespace database_test
