// Tests the URL parser.
#include "support/parsed_url.hpp"

#include <doctest/doctest.h>

namespace caucus::parsed_url_test {

TEST_CASE("a URL of any scheme is split into its components") {
  const auto url
    = parse_url("Redis://u:p%40@A.example:7/x/../y z?q=/@#f").value();
  CHECK(url.scheme == "redis");
  CHECK(url.has_credentials);
  CHECK(url.user == "u");
  CHECK(url.password == "p%40");
  CHECK(url.authority == "A.example:7");
  CHECK(url.host == "a.example");
  CHECK(url.port == "7");
  CHECK(url.path == "/x/../y z");
  CHECK(url.query == "q=/@");
}

TEST_CASE("the host and the port of a URL are normalised") {
  CHECK(parse_url("http://0x7f.1")->host == "127.0.0.1");
  CHECK(parse_url("http://[::1]:9")->bracketed_host() == "[::1]");
  CHECK(parse_url("ws://[fe80::1%25eth0]")->host_with_zone() == "fe80::1%eth0");
  CHECK(parse_url("https://a:443")->port == "");
  CHECK(parse_url("https://a:80")->port == "80");
}

TEST_CASE("a malformed URL is rejected") {
  for (const std::string text :
       {"", "a", "a:80", "//a", "http:/a", "http:///a", "http://", "http://?a",
        "http://a b", "http://a:65536", "http://[::1", "http://a/\n",
        "file:///a"})
    CHECK_MESSAGE(!parse_url(text), text);
  CHECK_FALSE(parse_url(std::string{"http://a"} + '\0' + "@b"));
}

TEST_CASE("a link is resolved against its base URL") {
  CHECK(resolve_url("../d e#f", "https://a:443/b/c")->text
        == "https://a/d%20e");
  CHECK(resolve_url("//u@b", "https://a")->has_credentials);
  CHECK_FALSE(resolve_url("/b"));
}

TEST_CASE("origins and logged hosts omit the secrets in a URL") {
  CHECK(origin_of_url("https://a:8?secret") == "https://a:8");
  CHECK(origin_of_url("https://a@b/") == "");
  CHECK(printable_authority("https://u:secret@a:8/secret") == "a:8");
  CHECK(printable_authority("device:secret") == "");
}

} // namespace caucus::parsed_url_test
