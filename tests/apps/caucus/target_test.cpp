// Tests how the CLI determines the node to connect to.
#include "apps/caucus/target.hpp"
#include "net/admission/client_address.hpp"

#include <doctest/doctest.h>

namespace target_test {

using namespace caucus::cli;

TEST_CASE("a URL has a host and a port") {
  CHECK(parse_target("ws://127.0.0.1:8080") == target{"127.0.0.1", "8080"});
  CHECK(parse_target("ws://node/ws") == target{"node", "80"});
  CHECK(parse_target("ws://[::1]:99/") == target{"::1", "99"});
  CHECK(parse_target("ws://[::1]") == target{"::1", "80"});
}

TEST_CASE("anything but a URL is refused") {
  for (auto url : {"", "127.0.0.1:8080", "http//a", "ws://", "ws://a:",
                   "ws://a:b", "ws://a:123456", "ws://[::1", "ws://[::1]x"})
    CHECK_MESSAGE(!parse_target(url), url);
}

TEST_CASE("every URL of a node is accepted and says whether to use TLS") {
  CHECK(parse_target("ws://a:1/ws") == target{"a", "1"});
  CHECK(parse_target("http://a") == target{"a", "80"});
  CHECK(parse_target("https://a") == target{"a", "443", true});
  CHECK(parse_target("wss://[::1]:9/ws") == target{"::1", "9", true});
  CHECK_FALSE(parse_target("ftp://a"));
  CHECK_FALSE(parse_target("a:80"));
}

TEST_CASE("a node can be behind a path of a proxy") {
  for (const auto* url :
       {"https://a/chat", "https://a/chat/", "https://a/chat/#g:1",
        "wss://a/chat/ws", "https://a/chat?x=/y/"})
    CHECK_MESSAGE(parse_target(url).value().base == "/chat", url);
  CHECK(parse_target("https://a/b/c").value().base == "/b/c");
  CHECK(parse_target("https://a?b").value().host == "a");
  CHECK(parse_target("ws://a/ws").value().base.empty());
}

TEST_CASE("an IPv6 host is written in brackets") {
  CHECK(authority({"::1", "80"}) == "[::1]:80");
  CHECK(authority({"127.0.0.1", "80"}) == "127.0.0.1:80");
}

TEST_CASE("only an address of this machine counts as loopback") {
  for (auto host : {"127.0.0.1", "127.9.9.9", "::1", "localhost"})
    CHECK_MESSAGE(caucus::net::is_loopback(host), host);
  for (auto host : {"10.0.0.1", "example.org", "127.0.0.1.example.org", "::2"})
    CHECK_MESSAGE(!caucus::net::is_loopback(host), host);
}

} // namespace target_test
