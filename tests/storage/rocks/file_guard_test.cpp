// Tests that an open database survives the deletion of its files, or reports
// the loss.
#include "storage/rocks/file_guard.hpp"
#include "tests/storage/directory_fixture.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <fstream>
#include <regex>

namespace file_guard_test {

using namespace caucus;
using namespace caucus::storage;
namespace fs = std::filesystem;

namespace {

using file_action = std::function<void(const fs::path&)>;

const file_action delete_file = [](const auto& file) { fs::remove(file); };
const file_action truncate_file
  = [](const auto& file) { fs::resize_file(file, 0); };
const file_action rotate_file = [](const auto& file) {
  fs::rename(file, file.string() + ".1");
  std::ofstream{file}.flush();
};

/// Has rows in SST files and in the write-ahead log.
struct guarded_store {
  guarded_store() {
    write();
    REQUIRE(handles().db->Flush({}, {handles().raft, handles().data}).ok());
    write();
  }

  const rocks_handles& handles() const { return db->handles(); }
  file_guard& guard() const { return *handles().guard; }
  bool is_corrupt() const { return !handles().corruption.cause().empty(); }

  static std::string key_of(int number) {
    return data_keys{shard_id{1}}.begin() + std::to_string(number);
  }

  void write() {
    ++written;
    for (auto* family : {handles().raft, handles().data, handles().node})
      REQUIRE(handles().db->Put({}, family, key_of(written), "value").ok());
    REQUIRE(db->log().sync());
  }

  void change(const char* pattern, const file_action& action) const {
    std::vector<fs::path> files;
    for (const auto& file : fs::directory_iterator{data / "db"})
      if (std::regex_match(file.path().filename().string(),
                           std::regex{pattern}))
        files.push_back(file);
    REQUIRE_FALSE(files.empty());
    std::ranges::for_each(files, action);
  }

  /// Closing a database writes no data, so it loses as much as a crash.
  void check_after_restart() {
    db.reset();
    db = database::open({.dir = data}).value();
    std::string value;
    for (int number = 1; number <= written; ++number)
      for (auto* family : {handles().raft, handles().data, handles().node})
        CHECK(handles().db->Get({}, family, key_of(number), &value).ok());
  }

  test::temp_dir dir;
  fs::path data = dir.path() / "data";
  std::unique_ptr<database> db = database::open({.dir = data}).value();
  int written = 0;
};

void check_saved(const char* pattern, const file_action& action) {
  INFO(std::string{pattern});
  for (const bool writes_first : {false, true}) {
    guarded_store store;
    store.change(pattern, action);
    if (writes_first)
      store.write();
    CHECK(store.guard().check());
    store.write();
    CHECK_FALSE(store.is_corrupt());
    store.check_after_restart();
  }
}

} // namespace

TEST_CASE("deleted database files are written again") {
  for (const char* pattern :
       {".*\\.log", ".*\\.sst", "MANIFEST.*", "CURRENT", ".*"})
    check_saved(pattern, delete_file);
}

TEST_CASE("truncated or rotated logs are written again") {
  for (const char* pattern : {".*\\.log", "MANIFEST.*|CURRENT"}) {
    check_saved(pattern, truncate_file);
    check_saved(pattern, rotate_file);
  }
}

TEST_CASE_FIXTURE(guarded_store, "an empty write-ahead log is replaced too") {
  check_after_restart();
  change(".*\\.log", delete_file);
  CHECK(guard().check());
  write();
  check_after_restart();
}

TEST_CASE_FIXTURE(guarded_store,
                  "a sync saves writes to a deleted write-ahead log") {
  std::atomic<int> reports = 0;
  guard().watch([&reports](const std::string&) { ++reports; });
  change(".*\\.log", delete_file);
  write();
  CHECK(reports > 0);
  check_after_restart();
}

TEST_CASE_FIXTURE(guarded_store, "RocksDB's own deletions are not reported") {
  std::atomic<int> reports = 0;
  guard().watch([&reports](const std::string&) { ++reports; });
  std::jthread checker{[this](const std::stop_token& stop) {
    while (!stop.stop_requested())
      (void)guard().check();
  }};
  for (int round = 0; round < 10; ++round) {
    write();
    REQUIRE(handles().db->Flush({}, {handles().raft, handles().node}).ok());
    REQUIRE(handles().db->CompactRange({}, handles().data, {}, {}).ok());
  }
  checker = {};
  CHECK_FALSE(is_corrupt());
  db.reset();
  CHECK(reports == 0);
}

TEST_CASE_FIXTURE(guarded_store, "a deleted directory is written again") {
  SUBCASE("the database") {
    fs::remove_all(data / "db");
    CHECK(guard().check());
  }
  SUBCASE("the data directory, whose other files are lost") {
    fs::remove_all(data);
    CHECK_FALSE(guard().check());
    CHECK_FALSE(guard().check());
    CHECK_FALSE(database::open({.dir = data})); // it is locked again
  }
  write();
  check_after_restart();
}

TEST_CASE_FIXTURE(guarded_store, "a moved directory is only reported") {
  fs::rename(data, dir.path() / "moved");
  CHECK_FALSE(guard().check());
  CHECK_FALSE(fs::exists(data));
  write();
  fs::rename(dir.path() / "moved", data);
  CHECK(guard().check());
  check_after_restart();
}

TEST_CASE_FIXTURE(guarded_store,
                  "nothing is synced into a replaced directory") {
  fs::remove_all(data / "db");
  fs::create_directory(data / "db");
  guard().watch([](const auto&) {});
  CHECK_FALSE(db->log().sync());
}

TEST_CASE_FIXTURE(guarded_store, "an emptied SST file is reported as lost") {
  change(".*\\.sst", truncate_file);
  CHECK_FALSE(guard().check());
  CHECK(is_corrupt());
}

} // namespace file_guard_test
