// Tests that a corrupt data directory is rejected.
#include "storage/format/keys.hpp"
#include "storage/format/records.hpp"
#include "tests/storage/directory_fixture.hpp"
#include "tests/storage/store_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>

namespace damage_test {

using namespace caucus;
using namespace caucus::storage;
using test::directory_fixture;
using test::handles_of;

namespace {

void damage(const std::filesystem::path& file) {
  std::fstream bytes{file, std::ios::in | std::ios::out | std::ios::binary};
  REQUIRE(bytes);
  bytes.seekp(0);
  bytes << "this is no database";
}

void flip_bit(const std::filesystem::path& file, std::uintmax_t at) {
  std::fstream bytes{file, std::ios::in | std::ios::out | std::ios::binary};
  REQUIRE(bytes);
  bytes.seekg(static_cast<std::streamoff>(at));
  const auto flipped = static_cast<char>(bytes.get() ^ 1);
  bytes.seekp(static_cast<std::streamoff>(at));
  bytes.put(flipped);
}

/// The newest file with this extension.
std::filesystem::path newest(const test::temp_dir& dir, const char* extension) {
  std::filesystem::path found;
  for (const auto& file :
       std::filesystem::directory_iterator{dir.path() / "db"})
    if (file.path().extension() == extension)
      found = std::max(found, file.path());
  REQUIRE_FALSE(found.empty());
  return found;
}

} // namespace

TEST_CASE_FIXTURE(
  directory_fixture,
  "a store with a damaged CURRENT file is corrupt and not replaced") {
  open_good();
  damage(dir.path() / "db" / "CURRENT");
  rejects("is damaged");
  std::filesystem::remove(dir.path() / "db" / "CURRENT");
  rejects("is damaged");
}

TEST_CASE_FIXTURE(directory_fixture,
                  "data without a schema version is corrupt") {
  {
    auto db = open_good();
    const auto& handles = handles_of(*db);
    auto first = test::entry_with(1, 1, entry_kind::change, "c");
    REQUIRE(db->log().create(shard_id{0}, replica_id{1}, &first));
    REQUIRE(handles.db->Delete({}, handles.node, schema_key()).ok());
  }
  rejects("is damaged");
}

TEST_CASE_FIXTURE(directory_fixture, "a damaged applied index is corrupt") {
  {
    auto db = open_good();
    const auto& handles = handles_of(*db);
    REQUIRE(handles.db->Put({}, handles.data, shard_state_key(shard_id{3}), "x")
              .ok());
  }
  rejects("is damaged");
}

TEST_CASE_FIXTURE(directory_fixture,
                  "a log that lost synced changes is corrupt") {
  {
    auto db = open_good();
    for (std::uint64_t i = 1; i <= 100; ++i)
      REQUIRE(db->node().put(std::to_string(i), std::string(50, 'x')));
    REQUIRE(db->log().sync());
  }
  const auto log = newest(dir, ".log");
  flip_bit(log, std::filesystem::file_size(log) / 2);
  rejects("is damaged");
  rejects("is damaged"); // a second try does not help
  std::filesystem::remove(dir.path() / "db" / "caucus.synced");
  auto db = open_good(); // the operator accepts the loss
  CHECK(db->node().get("1"));
  CHECK_FALSE(db->node().get("100"));
}

TEST_CASE_FIXTURE(directory_fixture,
                  "an older copy of the database can be opened") {
  const auto copy = dir.path() / "copy";
  open_good();
  std::filesystem::copy(dir.path() / "db", copy);
  {
    auto db = open_good();
    REQUIRE(db->node().put("later", "x"));
    REQUIRE(db->log().sync());
  }
  std::filesystem::remove_all(dir.path() / "db");
  std::filesystem::rename(copy, dir.path() / "db");
  CHECK_FALSE(open_good()->node().get("later"));
}

TEST_CASE_FIXTURE(directory_fixture,
                  "an unreadable sync marker does not prevent opening") {
  open_good();
  damage(dir.path() / "db" / "caucus.synced");
  open_good();
}

TEST_CASE_FIXTURE(directory_fixture, "a flipped bit in a table is detected") {
  const shard_id shard{7};
  {
    auto db = open_good();
    auto first = test::entry_with(1, 1, entry_kind::change, "c");
    REQUIRE(db->log().create(shard, replica_id{1}, &first));
    const auto& handles = handles_of(*db);
    REQUIRE(handles.db->Flush({}, handles.raft).ok());
  }
  flip_bit(newest(dir, ".sst"), 20); // in the first row
  // Opening succeeds, because SST files are read lazily.
  auto db = open_good();
  shard_log found;
  CHECK_FALSE(db->log().load(shard, found));
}

} // namespace damage_test
