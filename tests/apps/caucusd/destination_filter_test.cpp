// Tests which IP addresses count as the server's own. Sends nothing.
#include "apps/caucusd/destination_filter.hpp"

#include <doctest/doctest.h>

namespace destination_filter_test {

using namespace caucus;

TEST_CASE("interfaces, the client URL and other nodes are own addresses") {
  node::destination_filter filter{{}, "https://[2001:DB8:0::1]:8443/chat"};
  cluster_map map;
  map.nodes.push_back({.cluster_address = "198.51.100.71:7600",
                       .client_url = "http://198.51.100.72"});
  for (const std::string ip : {"127.0.0.1", "2001:db8::1", "198.51.100.71",
                               "198.51.100.72", "2001:db8::ffff:0:0:2"})
    CHECK_MESSAGE(filter.is_own(ip, &map, 0), ip);
  CHECK_FALSE(filter.is_own("2001:db8:0:1::1", &map, 0));
  CHECK_FALSE(filter.is_own("198.51.100.73", &map, 0));
}

} // namespace destination_filter_test
