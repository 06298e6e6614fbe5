// Tests the file in which a running node records its URL for `caucus admin`.
#include "apps/caucusd/data_directory/address_file.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>

#include <fstream>

namespace address_file_test {

using namespace caucus::node;

TEST_CASE("the address of a running node is read from its folder") {
  caucus::test::temp_dir dir;
  REQUIRE(leave_address(dir.path(), "https://[::1]:8443").error_or("") == "");
  const auto found = find_address(dir.path());
  CHECK(*found == "https://[::1]:8443");
}

TEST_CASE("the address of a stopped node is ignored") {
  caucus::test::temp_dir dir;
  // After `kill -9`, the file still exists, but no process holds its lock.
  std::ofstream{dir.path() / "caucus.address"} << "http://127.0.0.1:1";
  const auto found = find_address(dir.path());
  CHECK(!found);
  CHECK(found.error()
        == "no node is running with the data directory " + dir.path().string());
}

TEST_CASE("if a folder has no address, the missing file is named") {
  caucus::test::temp_dir dir;
  CHECK(find_address(dir.path()).error().find("caucus.address: No such file")
        != std::string::npos);
  CHECK(leave_address(dir.path() / "none", "x").error().find("No such file")
        != std::string::npos);
}

TEST_CASE("a node that listens on all addresses is reached on loopback") {
  CHECK(reachable_host("0.0.0.0") == "127.0.0.1");
  CHECK(reachable_host("::") == "::1");
  CHECK(reachable_host("10.0.0.5") == "10.0.0.5");
}

} // namespace address_file_test
