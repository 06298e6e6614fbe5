// The options of a node for clients: how they connect and log in.
#include "tests/node/config_rig.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <string>

namespace config_access_test {

using namespace caucus::node;
using caucus::test::flags;
using caucus::test::parse_flags;
using caucus::test::refused;

namespace {

access_config accepted(const flags& options) {
  const auto result = parse_flags(options);
  CAPTURE(result.refused);
  REQUIRE(result.got.value);
  return result.got.value->access;
}

} // namespace

TEST_CASE("without a certificate, the client port uses plain HTTP") {
  CHECK_FALSE(accepted({}).tls());
}

TEST_CASE("a certificate needs its key, and the reverse") {
  flags options{{"client-tls-cert", "a.pem"}};
  CHECK(refused(options) == "client-tls-key");
  options["client-tls-key"] = "a.key";
  CHECK(accepted(options).tls());
  CHECK(accepted(options).tls_key == "a.key");
  options["client-tls-cert"].clear();
  CHECK(refused(options) == "client-tls-cert");
}

TEST_CASE("each issuer is accepted once") {
  const auto read = [](std::vector<const char*> args) {
    args.insert(args.begin(), "caucusd");
    return parse(static_cast<int>(args.size()), args.data());
  };
  const auto* a = "--jwt-issuer=issuer=a,key=k";
  const auto* b = "--jwt-issuer=issuer=b,jwks=j,audience=chat";
  const auto got = read({a, b});
  REQUIRE(got.value);
  REQUIRE(got.value->access.issuers.size() == 2);
  CHECK(got.value->access.issuers[1].audience == "chat");
  CHECK(got.value->access.reloads());
  CHECK(read({a, b, "--jwt-issuer=issuer=a,key=l"}).exit_code == 2);
  CHECK(refused({{"jwt-issuer", "key=k"}}) == "jwt-issuer");
}

TEST_CASE("trusted proxies and unlimited addresses must be IP networks") {
  const auto out = accepted({{"connections-per-user", "7"},
                             {"trusted-proxy", "10.0.0.0/8,2001:db8::1"}});
  CHECK(out.limits.connections_per_user == 7);
  CHECK(out.addresses.proxies.size() == 2);
  CHECK(out.addresses.key_of("127.0.0.1") == 0); // unlimited by default
  CHECK(out.addresses.key_of("::1") == 0);
  CHECK(refused({{"trusted-proxy", "proxy.example"}}) == "trusted-proxy");
  CHECK(refused({{"unlimited-address", "10.0.0.0/33"}}) == "unlimited-address");
}

TEST_CASE("with an external issuer, registration is closed by default") {
  using caucus::registration;
  const auto mode = [](const char* issuer, const char* said) {
    return accepted({{"jwt-issuer", issuer}, {"registration", said}}).mode();
  };
  CHECK(mode("", "") == registration::open);
  CHECK(mode("", "invite") == registration::invite);
  CHECK(mode("", "closed") == registration::closed);
  CHECK(mode("issuer=a,key=k", "") == registration::closed);
  CHECK(mode("issuer=a,key=k", "open") == registration::open);
  CHECK(mode("issuer=a,key=k", "invite") == registration::invite);
}

TEST_CASE("allowed origins come from all sources of options") {
  CHECK_FALSE(accepted({}).origins.may_read("https://a.example", "/"));
  const auto both
    = accepted({{"allow-origin", "https://a.example,http://localhost:3000"}});
  CHECK(both.origins.may_read("https://a.example", "/"));
  CHECK(both.origins.may_read("http://localhost:3000", "/"));
  ::setenv("CAUCUS_ALLOW_ORIGIN", "https://b.example,https://c.example", 1);
  const auto from_env = accepted({});
  ::unsetenv("CAUCUS_ALLOW_ORIGIN");
  CHECK(from_env.origins.may_read("https://c.example", "/"));
  CHECK_FALSE(from_env.origins.may_read("https://a.example", "/"));
  const char* args[]{"caucusd", "--allow-origin", "https://a.example",
                     "--allow-origin=https://b.example"};
  const auto repeated = parse(4, args);
  REQUIRE(repeated.value);
  const auto& origins = repeated.value->access.origins;
  CHECK(origins.may_read("https://a.example", "/"));
  CHECK(origins.may_read("https://b.example", "/"));
}

TEST_CASE("an allowed origin must be one, and * needs loopback") {
  for (const auto* text : {"app.example", "https://app.example/", "null",
                           "https://a.example,https://*.example"})
    CHECK_MESSAGE(refused({{"allow-origin", text}}) == "allow-origin", text);
  CHECK(accepted({{"allow-origin", "*"}}).origins.has_all());
  CHECK(accepted({{"allow-origin", "*"}, {"listen", "[::1]:80"}})
          .origins.has_all());
  for (const auto* host : {"0.0.0.0:80", "192.0.2.1:80", "[::]:80"})
    CHECK_MESSAGE(refused({{"allow-origin", "*"}, {"listen", host}})
                    == "allow-origin",
                  host);
  std::string many = "https://a.example";
  for (int i = 0; i < 64; ++i)
    many += ",https://a.example";
  CHECK(refused({{"allow-origin", many}}) == "allow-origin");
}

} // namespace config_access_test
