// Tests which discovered peer addresses a node keeps.
#include "model/limits/cluster.hpp"
#include "net/discovery/address_book.hpp"

#include <doctest/doctest.h>

#include <string>

namespace address_book_test {

using namespace caucus;

TEST_CASE("a flood of multicast addresses evicts only older multicast "
          "addresses, and all expire") {
  net::address_book book;
  book.add("seed:1", 0);
  for (mono_ms now = 1; now <= 500; ++now)
    book.add("h:" + std::to_string(now), now, true);
  const auto addresses = book.list(500);
  CHECK(addresses.size() == limits::discovery_rumours_max + 1);
  CHECK(addresses.contains("seed:1"));
  CHECK(addresses.contains("h:500"));
  CHECK(book.list(500 + in_ms(limits::discovery_memory)).empty());
}

} // namespace address_book_test
