// Tests the node options that control how clients connect and log in.
#include "tests/apps/caucusd/config_rig.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <string>

namespace config_access_test {

using namespace caucus::node;
using caucus::test::flags;
using caucus::test::parse_flags;
using caucus::test::rejected;

namespace {

access_config accepted(const flags& options) {
  const auto result = parse_flags(options);
  CAPTURE(result.rejected);
  REQUIRE(result.got);
  return result.got->access;
}

parsed_settings obeyed(const flags& options) {
  return caucus::test::values_of(parse_flags(options).got);
}

} // namespace

TEST_CASE("without a certificate, the client port uses plain HTTP") {
  CHECK_FALSE(accepted({}).tls());
}

TEST_CASE("a certificate needs its key, and the reverse") {
  flags options{{"client-tls-cert", "a.pem"}};
  CHECK(rejected(options) == "client-tls-key");
  options["client-tls-key"] = "a.key";
  CHECK(accepted(options).tls());
  CHECK(accepted(options).tls_key == "a.key");
  options["client-tls-cert"].clear();
  CHECK(rejected(options) == "client-tls-cert");
}

TEST_CASE("trusted proxies and unlimited addresses must be IP networks") {
  const auto out = accepted({{"trusted-proxy", "10.0.0.0/8,2001:db8::1"}});
  CHECK(out.addresses.proxies.size() == 2);
  CHECK(out.addresses.key_of("127.0.0.1") == 0); // unlimited by default
  CHECK(out.addresses.key_of("::1") == 0);
  CHECK(rejected({{"trusted-proxy", "proxy.example"}}) == "trusted-proxy");
  CHECK(rejected({{"unlimited-address", "10.0.0.0/33"}})
        == "unlimited-address");
}

TEST_CASE("allowed origins come from all sources of options") {
  CHECK_FALSE(obeyed({}).origins.may_read("https://a.example", "/"));
  const auto both
    = obeyed({{"allow-origin", "https://a.example,http://localhost:3000"}});
  CHECK(both.origins.may_read("https://a.example", "/"));
  CHECK(both.origins.may_read("http://localhost:3000", "/"));
  ::setenv("CAUCUS_ALLOW_ORIGIN", "https://b.example,https://c.example", 1);
  const auto from_env = obeyed({});
  ::unsetenv("CAUCUS_ALLOW_ORIGIN");
  CHECK(from_env.origins.may_read("https://c.example", "/"));
  CHECK_FALSE(from_env.origins.may_read("https://a.example", "/"));
  const char* args[]{"caucusd", "--allow-origin", "https://a.example",
                     "--allow-origin=https://b.example"};
  const auto repeated = parse(4, args);
  REQUIRE(repeated);
  const auto origins = caucus::test::values_of(repeated).origins;
  CHECK(origins.may_read("https://a.example", "/"));
  CHECK(origins.may_read("https://b.example", "/"));
}

TEST_CASE("an allowed origin must be one, and * needs loopback") {
  for (const auto* text : {"app.example", "https://app.example/", "null",
                           "https://a.example,https://*.example"})
    CHECK_MESSAGE(rejected({{"allow-origin", text}}) == "allow-origin", text);
  CHECK(obeyed({{"allow-origin", "*"}}).origins.has_all());
  CHECK(
    obeyed({{"allow-origin", "*"}, {"listen", "[::1]:80"}}).origins.has_all());
  for (const auto* host : {"0.0.0.0:80", "192.0.2.1:80", "[::]:80"})
    CHECK_MESSAGE(rejected({{"allow-origin", "*"}, {"listen", host}})
                    == "allow-origin",
                  host);
  std::string many = "https://a.example";
  for (int i = 0; i < 64; ++i)
    many += ",https://a" + std::to_string(i) + ".example";
  CHECK(rejected({{"allow-origin", many}}) == "allow-origin");
}

} // namespace config_access_test
