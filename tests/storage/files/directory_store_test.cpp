// Tests large files in a directory, and where such a directory may be.
#include "model/limits/file_store.hpp"
#include "storage/files/data_directory_search.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/object_store.hpp"
#include "support/watchdog.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace caucus::files::directory_store_test {

namespace fs = std::filesystem;

TEST_CASE("each call with a large file counts as progress") {
  const test::temp_dir dir;
  const auto store = open_directory(dir.path().string());
  std::string bytes(2 * limits::directory_step_bytes, 'a');
  bytes += "end";
  watched_thread thread{"storing"};
  thread.begin_work();
  watchdog dog;
  const auto has_advanced = [&dog] { return dog.find_blocked(1).empty(); };
  REQUIRE(has_advanced());
  REQUIRE(!has_advanced());
  REQUIRE(store->write("large", bytes).ok());
  CHECK(has_advanced());
  CHECK((store->read("large", 1, bytes.size()).bytes == bytes.substr(1)));
  CHECK(has_advanced());
  sync_path(dir.path() / "large");
  CHECK(has_advanced());
}

TEST_CASE("a location inside a data directory is found by any path") {
  const test::temp_dir dir;
  const auto root = fs::canonical(dir.path());
  const auto data = root / "data";
  fs::create_directories(data / "db");
  fs::create_directory(root / "outside");
  std::ofstream{data / "db" / "CURRENT"} << "MANIFEST-1";
  std::ofstream{data / "token.key"} << "key";
  fs::create_directory_symlink(data, root / "into");
  fs::create_directory_symlink(root / "outside", data / "out");
  for (const auto* inside : {"data", "data/", "data/db", "data/new/deeper",
                             "into/new", "outside/../data/new"})
    CHECK(find_enclosing_data_directory(root / inside) == data);
  for (const auto* outside : {"", "data-backups", "data/out", "data/../new"})
    CHECK(!find_enclosing_data_directory(root / outside));
  CHECK(!find_enclosing_data_directory("s3://data"));
}

} // namespace caucus::files::directory_store_test
