// Tests a node's cluster port before its gate opens. Uses real sockets.
#include "actors/runtime/transport/held_port.hpp"
#include "net/discovery/probe.hpp"
#include "tests/fixtures/cluster/gate_node.hpp"

#include <doctest/doctest.h>

#include <chrono>

namespace caucus::test::held_port_test {
namespace {

using std::chrono::seconds;

TEST_CASE(
  "a port stays reserved for its node before and after its gate opens") {
  auto options = on_loopback();
  options.port = [] { return gate_node{on_loopback()}.port; }(); // free again
  const auto answer
    = [&] { return net::probe(options.host, options.port, seconds{5}); };
  held_port mine;
  held_port other;
  REQUIRE(mine.take(options.host, options.port) == "");
  CHECK(other.take(options.host, options.port) != "");
  CHECK(other.take("0.0.0.0", options.port) != "");
  // Refused, as if no node were there.
  CHECK(answer() != "");
  mine.share();
  gate_node node{options};
  mine.release();
  CHECK(node.port == options.port);
  CHECK(answer() == "");
  CHECK(other.take(options.host, options.port) != "");
}

TEST_CASE("a released port is free") {
  const auto port = [] { return gate_node{on_loopback()}.port; }();
  {
    held_port mine;
    REQUIRE(mine.take("127.0.0.1", port) == "");
  }
  held_port other;
  CHECK(other.take("127.0.0.1", port) == "");
}

TEST_CASE("port 0 needs no reservation") {
  held_port mine;
  CHECK(mine.take("127.0.0.1", 0) == "");
  mine.share();
}

} // namespace
} // namespace caucus::test::held_port_test
