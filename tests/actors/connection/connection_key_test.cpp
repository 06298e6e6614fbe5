// Tests connections that authenticate with an API key.
#include "auth/key_registry.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace connection_key_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct fixture : connection_fixture {
  fixture() {
    (void)keys->take({key, other});
    auto shared = std::make_shared<connection_services>(*conn_services);
    shared->tokens = std::make_shared<auth::token_authority>(
      std::string(32, 'k'), nullptr, nullptr, keys);
    conn_services = shared;
    script.on_check = [](const check_token&) -> caf::result<frame::reply> {
      return caf::make_error(errc::unavailable); // no shard answers
    };
  }

  static service_key key_of(const char* name, const char* text) {
    return {.name = name,
            .hash = auth::hash_of_key(text),
            .created_ms = now - 1000,
            .expires_ms = now + 60'000};
  }

  /// Sends `hello` with an API key, and returns the response.
  std::string greet(const connection_actor& conn, const std::string& text) {
    say(conn, R"({"op":"hello","rid":1,"token":")" + text + "\"}");
    const auto frames = out->take();
    REQUIRE(frames.size() == 1);
    return frames[0];
  }

  service_key key = key_of("shop", "ck_one");
  service_key other = key_of("shop", "ck_two");
  std::shared_ptr<auth::key_registry> keys
    = std::make_shared<auth::key_registry>();
};

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "an API key authenticates without querying a shard") {
  auto conn = connect(out);
  const auto told = greet(conn, "ck_one");
  CHECK(has(told, R"("user":"shop")"));
  CHECK(has(told, R"("token_s":60)"));
  CHECK(std::ranges::all_of(script.checks, &check_token::is_key));
  CHECK(script.ups.empty());
  say(conn, R"({"op":"conv.delete","rid":2,"conv":"g:1"})");
  REQUIRE(script.conv_calls.size() == 1);
  CHECK(script.conv_calls[0].privileged);
  tell(relay, resync_clients{});
  run();
  CHECK(std::ranges::all_of(script.checks, &check_token::is_key));
  CHECK_FALSE(out->closed);
}

TEST_CASE_FIXTURE(fixture,
                  "removing an API key closes only its own connections") {
  auto conn = connect(out);
  greet(conn, "ck_one");
  const auto remove = [this](const service_key& gone) {
    tell(relay, revoke_connections{user_id{gone.name},
                                   auth::revocation_rule_for({gone})});
    run();
  };
  remove(other);
  CHECK_FALSE(out->closed);
  remove(key);
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(
  fixture, "a connection can switch to another API key with the same name") {
  auto conn = connect(out);
  greet(conn, "ck_one");
  const auto renew = [&](const std::string& token) {
    say(conn, R"({"op":"token.renew","rid":2,"token":")" + token + "\"}");
    return out->take().at(0);
  };
  CHECK(has(renew(tokens->issue({user_id{"shop"}, now + 60'000}, now)),
            "forbidden"));
  CHECK(has(renew("ck_two"), R"("token_s":60)"));
  tell(relay,
       revoke_connections{user_id{"shop"}, auth::revocation_rule_for({key})});
  run();
  CHECK_FALSE(out->closed);
}

} // namespace connection_key_test
