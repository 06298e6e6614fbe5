// Tests how nodes find each other.
#include "net/discovery/discovery.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/udp.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <string>

namespace discovery_test {

using namespace caucus;
using namespace caucus::net;
using namespace std::chrono_literals;

namespace {

constexpr const char* group_address = "239.255.67.86";

/// Returns a free port, so that parallel tests do not receive each other's
/// datagrams.
std::uint16_t free_udp_port() {
  boost::asio::io_context context;
  using boost::asio::ip::udp;
  udp::socket socket{context, udp::endpoint{udp::v4(), 0}};
  return socket.local_endpoint().port();
}

discovery_options on_loopback(std::uint16_t port, std::string own,
                              std::string name = "chat") {
  discovery_options options;
  options.cluster_name = std::move(name);
  options.own_address = std::move(own);
  options.multicast = {group_address, port};
  return options;
}

/// Waits until discovery finds `wanted`. Returns false after 10 s.
bool finds(discovery& who, const sighting& wanted) {
  const auto end = std::chrono::steady_clock::now() + 10s;
  while (std::chrono::steady_clock::now() < end) {
    who.rediscover();
    const auto found = who.found(100ms);
    if (std::find(found.begin(), found.end(), wanted) != found.end())
      return true;
  }
  return false;
}

} // namespace

TEST_CASE("a new node finds a member on the same machine") {
  const auto port = free_udp_port();
  discovery member{on_loopback(port, "127.0.0.1:1001")};
  discovery other_name{on_loopback(port, "127.0.0.1:1002", "other")};
  discovery seeker{on_loopback(port, "127.0.0.1:1003")};
  REQUIRE(member.start());
  REQUIRE(other_name.start());
  member.announce(cluster_id{7});
  other_name.announce(cluster_id{8});
  REQUIRE(seeker.start());
  CHECK(finds(seeker, {"127.0.0.1:1001", cluster_id{7}}));
  for (const auto& seen : seeker.found(0ms))
    CHECK(seen.address == "127.0.0.1:1001");
}

TEST_CASE("nodes without a cluster find each other") {
  const auto port = free_udp_port();
  discovery one{on_loopback(port, "127.0.0.1:1001")};
  discovery two{on_loopback(port, "127.0.0.1:1002")};
  REQUIRE(one.start());
  REQUIRE(two.start());
  CHECK(finds(one, {"127.0.0.1:1002", cluster_id{}}));
}

TEST_CASE("seeds and DNS records are found, without the node's own address") {
  discovery_options options;
  options.cluster_name = "chat";
  options.own_address = "h:1";
  options.seeds = {"h:1", "h:2"};
  options.dns = {"127.0.0.1", 3};
  discovery seeker{std::move(options)};
  REQUIRE(seeker.start());
  const auto first = seeker.found(0ms);
  CHECK(std::find(first.begin(), first.end(), sighting{"h:1", {}})
        == first.end());
  CHECK(std::find(first.begin(), first.end(), sighting{"h:2", {}})
        != first.end());
  const sighting record{"127.0.0.1:3", {}};
  CHECK((std::find(first.begin(), first.end(), record) != first.end()
         || finds(seeker, record)));
}

TEST_CASE("a member finds another one when it searches again") {
  const auto port = free_udp_port();
  discovery one{on_loopback(port, "127.0.0.1:1001")};
  discovery two{on_loopback(port, "127.0.0.1:1002")};
  REQUIRE(two.start());
  two.announce(cluster_id{7}); // the first node does not listen yet
  REQUIRE(one.start());
  one.announce(cluster_id{7});
  const auto end = std::chrono::steady_clock::now() + 10s;
  bool found = false;
  while (!found && std::chrono::steady_clock::now() < end) {
    one.rediscover(); // an answer may be late or lost
    for (const auto& seen : one.found(1s))
      found |= seen == sighting{"127.0.0.1:1002", cluster_id{7}};
  }
  CHECK(found);
}

} // namespace discovery_test
