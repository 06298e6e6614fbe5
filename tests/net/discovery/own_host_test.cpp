// Tests which of its machine's IP addresses a node advertises to its peers.
#include "net/discovery/own_host.hpp"

#include <doctest/doctest.h>

namespace own_host_test {

using caucus::net::own_host;

TEST_CASE("the first address that leads to a node replaces the guess") {
  own_host host{""};
  host.set_local({"192.0.2.1", "10.0.0.1"});
  // On Debian, the machine's own host name resolves to a loopback address.
  host.learn("127.0.0.1");
  CHECK(host.get() == "192.0.2.1");
  host.learn("10.0.0.1");
  host.learn("192.0.2.1");
  CHECK(host.get() == "10.0.0.1");
}

TEST_CASE("a member keeps its address for as long as the machine has it") {
  own_host host{"10.0.0.1"};
  CHECK(host.get() == "127.0.0.1"); // the network is not up yet
  host.set_local({"192.0.2.1", "10.0.0.1"});
  host.set_local({}); // listing the network interfaces failed
  host.learn("192.0.2.1");
  CHECK(host.get() == "10.0.0.1");
  host.set_local({"192.0.2.1", "10.0.0.7"});
  host.learn("10.0.0.7");
  CHECK(host.get() == "10.0.0.7");
}

} // namespace own_host_test
