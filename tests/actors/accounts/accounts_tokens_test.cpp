// Tests how tokens are renewed and revoked.
#include "actors/accounts/accounts.hpp"
#include "auth/password.hpp"
#include "model/log/command.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace accounts_tokens_test {

using namespace caucus;
using namespace caucus::test;

namespace {

constexpr auto password = "correct horse";

/// A fixture with Alice's stored account and one of her connections.
struct fixture : connection_fixture {
  fixture() {
    REQUIRE(auth::initialise());
    row.user = user_id{"alice"};
    script.on_user = [](const user_call&) -> caf::result<frame::reply> {
      return frame::reply{frame::user_reply{}};
    };
    script.on_credentials =
      [this](const read_credentials&) -> caf::result<storage::credentials_row> {
      return row;
    };
    script.on_propose = [this](const propose& proposal) {
      const auto found = decode_command(*proposal.command);
      REQUIRE(found);
      commands.push_back(*found);
      row.tokens.epoch += raises;
      return apply_result{rejection};
    };
    enter("alice", out);
  }

  std::string token(std::uint64_t epoch = 0) {
    token_facts facts;
    facts.epoch = epoch;
    return tokens->issue({user_id{"alice"}, now + 60'000, facts}, now);
  }

  template <class What>
  net::account_response response_to(const What& request) {
    return ask_account(accounts, request);
  }

  storage::credentials_row row;
  std::vector<command> commands;
  std::uint64_t raises = 0;
  errc rejection = errc::none;
  accounts_actor accounts = keep(spawn_accounts(
    system(), {services, tokens, {keep(spawn_hasher(system()))}}));
};

} // namespace

TEST_CASE_FIXTURE(
  fixture, "a valid token is exchanged for a new one of the same epoch") {
  row.password_hash = "hash";
  row.tokens.epoch = 3;
  const auto ok = response_to(refresh_token{token(3)});
  REQUIRE(ok.error == errc::none);
  auth::claims who;
  REQUIRE(tokens->verify(ok.token, now, who) == errc::none);
  CHECK(who.user == user_id{"alice"});
  CHECK(who.token.epoch == 3);
  CHECK(who.expires_ms == ok.expires_ms);
}

TEST_CASE_FIXTURE(
  fixture,
  "a client cannot extend the lifetime of a token that a backend issued") {
  CHECK(response_to(refresh_token{token()}).error == errc::forbidden);
}

TEST_CASE_FIXTURE(fixture, "an invalid token is not exchanged") {
  CHECK(response_to(refresh_token{"nonsense"}).error == errc::bad_token);
  CHECK(response_to(refresh_token{token(1)}).error == errc::bad_token);
  CHECK(response_to(logout_account{token(1), true}).error == errc::bad_token);
  CHECK(response_to(change_password{token(1), password, "a new one"}).error
        == errc::bad_token);
  script.on_credentials = no_credentials;
  CHECK(response_to(refresh_token{token()}).error == errc::bad_token);
  CHECK(commands.empty());
}

TEST_CASE_FIXTURE(fixture, "a logout revokes one token") {
  const auto mine = token();
  CHECK(response_to(logout_account{mine, false}).error == errc::none);
  REQUIRE(commands.size() == 1);
  const auto& end = get<end_token>(commands[0]);
  auth::claims who;
  REQUIRE(tokens->verify(mine, now, who) == errc::none);
  CHECK(end.hash == who.token.hash);
  CHECK(end.expires_ms == who.expires_ms);
  CHECK(end.now_ms == now);
  CHECK_FALSE(out->closed); // the connection uses another token
}

TEST_CASE_FIXTURE(fixture,
                  "a logout everywhere closes all sessions of the user") {
  raises = 1;
  const auto ok = response_to(logout_account{token(), true});
  CHECK(ok.error == errc::none);
  CHECK(ok.user == user_id{"alice"});
  CHECK(ok.token.empty());
  CHECK(holds_alternative<end_all_tokens>(commands.at(0)));
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(fixture, "a logout that is committed late closes the "
                           "sessions, too") {
  script.on_propose
    = [](const propose&) { return caf::make_error(errc::timeout); };
  script.on_barrier = [&](const read_barrier&) {
    row.tokens.epoch = 1; // the logout is committed by now
    return apply_result{};
  };
  net::account_response told;
  test::request_account(accounts, logout_account{token(), true},
                        [&told](auto response) { told = std::move(response); });
  run();
  CHECK_FALSE(out->closed);
  advance(limits::command_retry_time + limits::command_retry_max);
  CHECK(told.error == errc::timeout);
  CHECK(out->closed == net::close_code::unauthorized);
}

TEST_CASE_FIXTURE(fixture, "changing the password requires the old password") {
  row.password_hash = auth::hash_password(password);
  CHECK(response_to(change_password{token(), "wrong horse", "a new one"}).error
        == errc::bad_credentials);
  CHECK(response_to(change_password{token(), password, "short"}).error
        == errc::bad_request);
  CHECK(commands.empty());
  raises = 1;
  const auto ok = response_to(change_password{token(), password, "a new one"});
  REQUIRE(ok.error == errc::none);
  const auto& set = get<set_password>(commands.at(0));
  CHECK(auth::verify_password(set.password_hash, "a new one"));
  CHECK(set.epoch == 0);
  CHECK(out->closed == net::close_code::unauthorized);
  auth::claims who;
  REQUIRE(tokens->verify(ok.token, now, who) == errc::none);
  CHECK(who.token.epoch == 1);
}

TEST_CASE_FIXTURE(fixture,
                  "only one of two simultaneous password changes succeeds") {
  row.password_hash = auth::hash_password(password);
  rejection = errc::conflict;
  CHECK(response_to(change_password{token(), password, "a new one"}).error
        == errc::conflict);
  CHECK_FALSE(out->closed);
}

TEST_CASE_FIXTURE(fixture, "a login returns a token of the user's epoch") {
  row.password_hash = auth::hash_password(password);
  row.tokens.epoch = 5;
  const auto ok = response_to(login_account{{"alice", password, {}}});
  REQUIRE(ok.error == errc::none);
  auth::claims who;
  REQUIRE(tokens->verify(ok.token, now, who) == errc::none);
  CHECK(who.token.epoch == 5);
}

} // namespace accounts_tokens_test
