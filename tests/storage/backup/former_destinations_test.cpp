// Tests which former destinations a node looks after.
#include "storage/backup/former_destinations.hpp"
#include "storage/files/directory_store.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace caucus::backups::former_destinations_test {

namespace fs = std::filesystem;
using urls = std::vector<std::string>;

struct history {
  /// Returns the former destinations of the node that starts in `name`.
  urls start(const std::string& name, const destination& current) {
    fs::create_directories(root / name / "db");
    std::ofstream{root / name / "db/CURRENT"} << "MANIFEST-1";
    std::ofstream{root / name / "token.key"} << "key";
    auto all = decode_destinations(stored);
    urls found;
    for (const auto& one :
         note_destination(all, current, (root / name).string(), ++now))
      found.push_back(one.url);
    stored = encode_destinations(all);
    return found;
  }

  test::temp_dir dir;
  const fs::path root = fs::canonical(dir.path());
  std::string stored;
  unix_ms now = 0;
};

TEST_CASE_FIXTURE(history, "a node remembers its last destinations") {
  CHECK(start("data", {"/a"}).empty());
  CHECK(start("data", {"s3://b"}) == urls{"/a"});
  CHECK(start("data", {}) == urls{"/a", "s3://b"});
  CHECK(decode_destinations(stored).at(0).left_ms == 2);
  CHECK(start("data", {"/a"}) == urls{"s3://b"});
  CHECK(start("data", {.url = "/c", .left_directories = {"/a"}})
        == urls{"s3://b"});
  for (int i = 0; i < 20; ++i)
    start("data", {"/" + std::to_string(i)});
  const auto last = start("data", {});
  CHECK(last.size() == 16);
  CHECK(last.back() == "/19");
}

TEST_CASE_FIXTURE(history, "a copy takes over only once its original is gone") {
  start("old", {"/a"});
  start("old", {"/b"});
  CHECK(start("new", {"/b"}).empty());
  CHECK(start("new", {"/c"}).empty());
  fs::remove_all(root / "old");
  CHECK(start("new", {"/c"}) == urls{"/a", "/b"});
  CHECK(start("newer", {"/d"}).empty());
}

TEST_CASE("a former destination that gets new backups is in use") {
  using content = former_destination::content;
  const test::temp_dir dir;
  repository place{files::open_directory(dir.path()), cluster_id{1}, {}};
  former_destination former{place.store(), cluster_id{1}, 5000, 60'000};
  const auto look = [&former](unix_ms now) {
    auto found = content::unknown;
    for (int i = 0; i < 1'000'000 && found == content::unknown; ++i)
      found = former.look(now);
    return found;
  };
  CHECK(look(6000) == content::none);
  place.write("backups/0000000001-1970-01-01T000004Z-0", "");
  CHECK(look(6000) == content::left_backups);
  place.write("backups/0000000002-1970-01-01T000007Z-0", "");
  CHECK(look(8000) == content::in_use);
  CHECK(look(70'000) == content::left_backups);
}

} // namespace caucus::backups::former_destinations_test
