// Tests which nodes the web client may fail over to, and which node origins are
// accepted.
#include "model/limits.hpp"
#include "net/http/other_nodes.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace caucus::net::other_nodes_test {

using urls = std::vector<std::string>;

TEST_CASE("the web client may fail over between nodes in both directions") {
  const other_nodes others{
    {"https://n1.example", "https://N2.example:443/chat/", "https://n3:8443"},
    "n1.example"};
  CHECK(others.fallback_urls()
        == urls{"https://N2.example:443/chat/", "https://n3:8443"});
  CHECK(others.extend_policy("img-src 'self' data:; media-src 'self'")
        == "img-src 'self' https://n2.example https://n3:8443 data:; "
           "media-src 'self' https://n2.example https://n3:8443"
           "; connect-src 'self' https://n2.example wss://n2.example "
           "https://n3:8443 wss://n3:8443");
  CHECK(others.has_origin("https://n2.example"));
  for (const auto* origin : {"", "null", "http://n2.example", "https://n3",
                             "https://n2.example.org"})
    CHECK_MESSAGE(!others.has_origin(origin), origin);
}

TEST_CASE("behind a proxy, the nodes' own addresses are not used") {
  const other_nodes others{{"http://10.0.0.1:8080", "http://10.0.0.2:8080"},
                           "chat.example"};
  CHECK(others.fallback_urls().empty());
  CHECK(others.extend_policy("img-src 'self'") == "img-src 'self'");
  CHECK_FALSE(others.has_origin("http://10.0.0.2:8080"));
}

TEST_CASE("an address that nodes share counts once") {
  const other_nodes others{{"http://a", "http://a", "http://b", "http://b"},
                           "a"};
  CHECK(others.fallback_urls() == urls{"http://b"});
}

TEST_CASE("another scheme, or a host that a CSP cannot express, is left out") {
  const other_nodes others{{"https://a", "http://b", "https://[::1]:8443",
                            "https://c; script-src *", "https://*", "none", ""},
                           "a"};
  CHECK(others.fallback_urls().empty());
  CHECK_FALSE(others.has_origin("http://b"));
}

TEST_CASE("the web client gets a few node URLs, but the origins of all nodes "
          "are accepted") {
  urls all;
  for (int i = 0; i < 20; ++i)
    all.push_back("http://n" + std::to_string(i));
  const other_nodes others{all, "n0"};
  CHECK(others.fallback_urls().size() == limits::page_other_nodes_max);
  CHECK(others.has_origin("http://n19"));
}

TEST_CASE("a server that is in no cluster has no other nodes") {
  CHECK(other_nodes{{}, "a"}.fallback_urls().empty());
}

} // namespace caucus::net::other_nodes_test
