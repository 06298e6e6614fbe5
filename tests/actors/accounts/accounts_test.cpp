// Tests who may register.
#include "actors/accounts/accounts.hpp"
#include "auth/password.hpp"
#include "model/log/command.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

namespace accounts_test {

using namespace caucus;
using namespace caucus::test;

namespace {

struct fixture : connection_fixture {
  fixture() {
    REQUIRE(auth::initialise());
    script.on_propose = [this](const propose& proposal) {
      made.push_back(
        get<create_user>(decode_command(*proposal.command).value()));
      return apply_result{outcome};
    };
  }

  accounts_actor with(registration mode) {
    services->settings.set({.invites = {mode}});
    return keep(spawn_accounts(
      system(), {services, tokens, {keep(spawn_hasher(system()))}}));
  }

  net::account_response enroll(const accounts_actor& accounts, const char* user,
                               std::string activation = {},
                               const char* password = "correct horse") {
    return ask_account(
      accounts, register_account{{user, password, {}, std::move(activation)}});
  }

  std::vector<create_user> made;
  errc outcome = errc::none;
};

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "a node whose settings may be stale rejects registrations") {
  const auto accounts = with(registration::open);
  services->settings.map_lease_end = 0;
  CHECK(enroll(accounts, "ann").error == errc::unavailable);
}

TEST_CASE_FIXTURE(fixture, "open registration accepts any new user") {
  const auto accounts = with(registration::open);
  CHECK(enroll(accounts, "carol").error == errc::none);
  REQUIRE(made.size() == 1);
  CHECK(made[0].issuer == 0);
  CHECK(auth::verify_password(made[0].password_hash, "correct horse"));
  outcome = errc::user_exists; // a concurrent registration took the name
  CHECK(enroll(accounts, "carol").error == errc::user_exists);
}

TEST_CASE_FIXTURE(
  fixture, "closed registration does not reveal which user names exist") {
  const auto accounts = with(registration::closed);
  const auto activation
    = tokens->issue_activation(user_id{"carol"}, now + 1000, now);
  CHECK(enroll(accounts, "carol").error == errc::forbidden);
  CHECK(enroll(accounts, "carol", activation).error == errc::forbidden);
  script.on_credentials = [](const read_credentials& query) {
    return storage::credentials_row{query.user, "hash", {}};
  };
  CHECK(enroll(accounts, "carol").error == errc::forbidden);
  CHECK(made.empty());
}

TEST_CASE_FIXTURE(fixture,
                  "an activation link is valid for one name until it expires") {
  const auto accounts = with(registration::invite);
  const auto invite = [this](unix_ms until) {
    return tokens->issue_activation(user_id{"carol"}, until, now - 5000);
  };
  CHECK(enroll(accounts, "carol").error == errc::forbidden);
  CHECK(enroll(accounts, "carol", "nonsense").error == errc::forbidden);
  CHECK(enroll(accounts, "carol", invite(now)).error == errc::forbidden);
  CHECK(enroll(accounts, "eve", invite(now + 1000)).error == errc::forbidden);
  CHECK(made.empty());
  CHECK(enroll(accounts, "carol", invite(now + 1000)).error == errc::none);
  CHECK(made.size() == 1);
  // Carol exists now, so the activation link cannot be used again.
  script.on_credentials = [](const read_credentials& query) {
    return storage::credentials_row{query.user, "hash", {}};
  };
  CHECK(enroll(accounts, "carol", invite(now + 1000)).error
        == errc::user_exists);
}

TEST_CASE_FIXTURE(fixture,
                  "a password's length is measured in its normal form") {
  const auto accounts = with(registration::open);
  CHECK(enroll(accounts, "carol", {}, "12345e\u0301").error
        == errc::bad_request);
  CHECK(enroll(accounts, "carol", {}, "123456e\u0301").error == errc::none);
}

TEST_CASE_FIXTURE(
  fixture,
  "a user of an external issuer cannot log in with a password or set one") {
  const auto accounts = with(registration::open);
  const auto idp = issuer_hash("idp");
  script.on_credentials = [idp](const read_credentials& query) {
    return storage::credentials_row{query.user, {}, {0, 0, {}, idp}};
  };
  for (const char* password : {"correct horse", ""})
    CHECK(ask_account(accounts, login_account{{"carol", password}}).error
          == errc::bad_credentials);
  // A token issued by this cluster does not work for Carol either.
  const auto ours = tokens->issue({user_id{"carol"}, now + 1000}, now);
  for (const auto& response :
       {ask_account(accounts, refresh_token{ours}),
        ask_account(accounts, change_password{ours, "", "a new horse"}),
        ask_account(accounts, logout_account{ours, true})})
    CHECK(response.error == errc::bad_token);
  CHECK(made.empty());
}

TEST_CASE_FIXTURE(fixture, "a disabled user gets the same errors as for a "
                           "wrong password or a revoked token") {
  const auto accounts = with(registration::open);
  storage::credentials_row row{
    user_id{"carol"}, auth::hash_password("correct horse"), {}};
  script.on_credentials = [&row](const read_credentials&) { return row; };
  const login_account login{{"carol", "correct horse"}};
  CHECK(ask_account(accounts, login).error == errc::none);
  const auto token = tokens->issue({user_id{"carol"}, now + 1000}, now);
  row.tokens.disabled = true;
  CHECK(ask_account(accounts, login).error == errc::bad_credentials);
  for (const auto& response :
       {ask_account(accounts, refresh_token{token}),
        ask_account(accounts,
                    change_password{token, "correct horse", "a new horse"})})
    CHECK(response.error == errc::bad_token);
  CHECK(made.empty());
}

} // namespace accounts_test
