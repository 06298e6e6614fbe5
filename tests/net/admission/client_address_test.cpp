// Tests how a client's IP address is determined, with and without proxies.
#include "net/admission/connection_gauge.hpp"

#include <doctest/doctest.h>

namespace caucus::net::client_address_test {

namespace {

using namespace std::chrono_literals;

network net(const char* text) {
  return parse_network(text).value();
}

const address_rules rules{{net("10.0.0.0/8"), net("2001:db8:ffff::/48")},
                          {net("127.0.0.0/8"), net("::1")}};

} // namespace

TEST_CASE("an IPv4 address is one client, and so is an IPv6 /64 network") {
  CHECK(rules.key_of("192.0.2.1") != rules.key_of("192.0.2.2"));
  CHECK(rules.key_of("192.0.2.1") == rules.key_of("::ffff:192.0.2.1"));
  CHECK(rules.key_of("2001:db8::1") == rules.key_of("2001:db8::ff:2"));
  CHECK(rules.key_of("2001:db8::1") != rules.key_of("2001:db8:0:1::1"));
}

TEST_CASE("unlimited and invalid addresses have no key") {
  for (const auto* free : {"127.0.0.1", "127.9.9.9", "::1", "10.1.2.3", ""})
    CHECK(rules.key_of(free) == 0);
  CHECK(rules.key_of("192.0.2.1") != 0);
}

TEST_CASE("only a trusted proxy can name the client's address") {
  const auto one = rules.key_of("192.0.2.1");
  CHECK(rules.key_of("10.0.0.1", "192.0.2.1") == one);
  CHECK(rules.key_of("10.0.0.1", "192.0.2.9, 192.0.2.1") == one);
  CHECK(rules.key_of("10.0.0.1", "192.0.2.1 ,\t10.0.0.2") == one);
  CHECK(rules.key_of("2001:db8:ffff::1", "192.0.2.1") == one);
  CHECK(rules.key_of("192.0.2.1", "192.0.2.9") == one);
  CHECK(rules.key_of("192.0.2.1", "127.0.0.1") == one);
}

TEST_CASE("a proxy on this machine does not pass its exemption on") {
  const auto one = rules.key_of("192.0.2.1");
  for (const auto* local : {"127.0.0.1", "127.9.9.9", "::1"})
    CHECK(rules.key_of(local, "192.0.2.9, 192.0.2.1") == one);
  // Without the exemption, a local client could forge its way out of a limit.
  CHECK(address_rules{}.key_of("127.0.0.1", "192.0.2.1") != one);
}

TEST_CASE("a proxy may include the port") {
  CHECK(rules.key_of("10.0.0.1", "192.0.2.1:4711")
        == rules.key_of("192.0.2.1"));
  CHECK(rules.key_of("10.0.0.1", "[2001:db8::1]:4711")
        == rules.key_of("2001:db8::1"));
  CHECK(rules.key_of("10.0.0.1", "[2001:db8::1]")
        == rules.key_of("2001:db8::1"));
}

TEST_CASE("a connection through a proxy that names no client is not limited") {
  for (const auto* text : {"", "unknown", ",", "[", "10.0.0.2", "192.0.2.1,"})
    CHECK(rules.key_of("10.0.0.1", text) == 0);
}

TEST_CASE("the origin of a request is known even for unlimited addresses") {
  const auto ann = rules.key_of("192.0.2.1");
  CHECK(rules.origin_of("192.0.2.1", "192.0.2.9") == ann);
  CHECK(rules.origin_of("10.0.0.1", "192.0.2.1") == ann);
  CHECK(rules.key_of("127.0.0.1") == 0);
  CHECK(rules.origin_of("127.0.0.1", "") != 0);
  CHECK(rules.origin_of("127.0.0.1", "") != rules.origin_of("127.0.0.2", ""));
  CHECK(rules.origin_of("", "") == 0);
}

TEST_CASE("a network is an address, or an address with a prefix length") {
  CHECK(net("192.0.2.1").bits == 128);
  CHECK(net("192.0.2.0/24").bits == 120);
  CHECK(net("0.0.0.0/0").has(net("192.0.2.1").bytes));
  CHECK_FALSE(net("0.0.0.0/0").has(net("2001:db8::1").bytes));
  CHECK(net("192.0.2.128/25").has(net("192.0.2.200").bytes));
  CHECK_FALSE(net("192.0.2.128/25").has(net("192.0.2.100").bytes));
  for (const auto* bad : {"", "/8", "10.0.0.0/", "10.0.0.0/33", "10.0.0.0/-1",
                          "::/129", "10.0.0.0/8x", "host", "10.0.0"})
    CHECK_FALSE(parse_network(bad));
}

TEST_CASE("a connection counts once, directly or through a proxy") {
  client_limits limits;
  limits.connections_per_address = 1;
  address_guard guard{rules, limits};
  const auto direct = guard.enter("192.0.2.1", 1h);
  CHECK(direct.held);
  // A request on a direct connection does not count towards the per-IP
  // connection limit again.
  CHECK_FALSE(guard.begin_request("192.0.2.1", "", {}, 1h).held);
  CHECK(guard.begin_request("192.0.2.1", "", {}, 1h).wait_ms == 0);
  CHECK_FALSE(guard.enter("10.0.0.1", 1h).held);
  CHECK(guard.begin_request("10.0.0.1", "192.0.2.1", {}, 1h).wait_ms != 0);
  CHECK(guard.begin_request("10.0.0.1", "192.0.2.2", {}, 1h).held);
}

TEST_CASE("through a proxy, only a WebSocket counts as a new connection") {
  client_limits limits;
  limits.connects_per_second = 1;
  address_guard guard{rules, limits};
  const auto wait_ms = [&](request_needs needs) {
    return guard.begin_request("10.0.0.1", "192.0.2.1", needs, 1h).wait_ms;
  };
  for (const auto wanted : {0U, 0U, 1000U}) {
    CHECK(wait_ms({.is_upgrade = true}) == wanted);
    CHECK(wait_ms({}) == 0);
  }
}

TEST_CASE("an IP prefix is charged for its requests, and throttled when over "
          "its limit") {
  address_guard guard{rules, {}};
  guard.charge(guard.begin_request("2001:db8::1", "", {}, 1h), 50 << 20, 1h);
  CHECK(guard.begin_request("2001:db8:0:1::1", "", {}, 1h).wait_ms != 0);
  CHECK(guard.begin_request("2001:db8:1::1", "", {}, 1h).wait_ms == 0);
  CHECK(guard.begin_request("2001:db8::1", "", {}, 1h + 1s).wait_ms == 0);
}

TEST_CASE("a dozen addresses leave slots for each kind of request") {
  const std::pair<request_needs, std::size_t> pools[]{
    {{}, 2000},
    {{.has_large_body = true}, limits::large_body_share.size},
    {{.is_sso = true}, limits::sso_requests_max}};
  for (const auto& [needs, size] : pools) {
    address_guard guard{rules, {}, 2000};
    std::vector<address_guard::admission> held;
    for (int i = 0; i < 12; ++i) {
      const auto address = "192.0.2." + std::to_string(i);
      do
        held.push_back(guard.begin_request("10.0.0.1", address, needs, 1h));
      while (held.back().held);
      held.pop_back();
    }
    CHECK(held.size() < size);
    CHECK(guard.begin_request("10.0.0.1", "192.0.2.99", needs, 1h).held);
    held.clear();
    CHECK(guard.begin_request("10.0.0.1", "192.0.2.0", needs, 1h).held);
  }
}

TEST_CASE("it takes hundreds of addresses to hold all slots for transfers") {
  address_guard guard{rules, {}};
  std::vector<ip_prefix_slots::slot> held;
  for (address_key prefix = 1; prefix < 300; ++prefix) {
    const auto before = held.size();
    while (auto slot = guard.transfers().acquire(prefix << 20))
      held.push_back(std::move(slot));
    CHECK(held.size() - before >= (prefix <= 13    ? 10U
                                   : prefix <= 256 ? 2U
                                                   : 0U));
  }
  CHECK(held.size()
        == limits::transfer_share.size + limits::reserved_transfers);
}

TEST_CASE("password attempts from one address are limited") {
  client_limits limits;
  limits.logins_per_minute = 2;
  address_guard guard{rules, limits};
  CHECK(guard.login("192.0.2.1", "", 1h) == 0);
  CHECK(guard.login("10.0.0.1", "192.0.2.1", 1h) == 0);
  CHECK(guard.login("192.0.2.1", "", 1h) == 30'000);
  CHECK(guard.login("10.0.0.1", "192.0.2.2", 1h) == 0);
  for (int i = 0; i < 10; ++i)
    CHECK(guard.login("127.0.0.1", "", 1h) == 0);
}

TEST_CASE("a full node evicts from the IP prefix with the most connections") {
  constexpr std::size_t max = 39;
  connection_gauge gauge;
  std::vector<eviction_order::entry> open;
  std::vector<address_key> evicted;
  const auto add = [&](address_key prefix, int count, bool is_authenticated) {
    for (; count > 0 && gauge.enter(max); --count)
      open.push_back(gauge.evictable(is_authenticated).add(prefix, [&, prefix] {
        evicted.push_back(prefix);
        gauge.leave();
      }));
  };
  add(1, 12, true);
  add(2, 10, true);
  add(3, 9, false);
  add(4, 8, false);
  CHECK(gauge.enter_or_evict(max, 5));
  CHECK_FALSE(gauge.enter_or_evict(max, 1));
  CHECK(gauge.enter_or_evict(max, 2));
  CHECK_FALSE(gauge.enter_or_evict(max, 2));
  CHECK(evicted == std::vector<address_key>{3, 1});
  open.clear();
  CHECK_FALSE(gauge.enter_or_evict(max, 5));
}

} // namespace caucus::net::client_address_test
