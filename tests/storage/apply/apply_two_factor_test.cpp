// Tests the Raft commands for two-factor authentication.
#include "model/limits/two_factor.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

namespace apply_two_factor_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const otp_result accepted{.is_accepted = true};
const otp_result wrong{};

struct enrolled : test::machine_fixture {
  enrolled() : machine_fixture(shard_of(ann)) {
    run(create_user{ann, "Ann", "hash", 5});
    run(enable);
  }
  credentials_row kept() {
    return row<credentials_row>(keys.credentials(ann)).value();
  }
  otp_result send(try_code code) {
    code.user = ann;
    code.secret = "box";
    if (code.attempt == 0)
      code.attempt = ++attempts;
    return get<otp_result>(run(code).content);
  }
  void use_free_guesses(bool with_reset_link = false) {
    for (std::uint32_t i = 0; i < limits::wrong_codes_free; ++i)
      CHECK(send({.with_reset_link = with_reset_link}) == wrong);
  }

  const set_two_factor enable{ann, 0, "", "box", {"one", "two"}, 100, 6};
  std::uint64_t attempts = 1000;
};

} // namespace

TEST_CASE_FIXTURE(
  enrolled,
  "enabling 2FA revokes all tokens, and a retry does not revoke them again") {
  CHECK(kept().tokens.epoch == 1);
  CHECK(run(enable) == apply_result{});
  CHECK(kept().tokens.epoch == 1);
}

TEST_CASE_FIXTURE(enrolled, "a change with an outdated proof is refused") {
  CHECK(run(set_two_factor{ann, 0, "box", "new", {"x"}, 9}).error
        == errc::conflict);
  CHECK(run(set_two_factor{ann, 1, "", "new", {"x"}, 9}).error
        == errc::conflict);
  CHECK(run(try_code{ann, "old", 101, "", false, 1}).error == errc::conflict);
}

TEST_CASE_FIXTURE(
  enrolled, "a one-time code works once, but its Raft command may be retried") {
  CHECK(send({.step = 100}) == wrong);
  CHECK(send({.step = 102, .attempt = 7}) == accepted);
  CHECK(send({.step = 102, .attempt = 7}) == accepted);
  CHECK(send({.step = 102}) == wrong);
  CHECK(send({.step = 101}) == wrong);
  CHECK(send({.recovery_hash = "one"}) == accepted);
  CHECK(send({.recovery_hash = "one"}) == wrong);
}

TEST_CASE_FIXTURE(enrolled, "new recovery codes replace the old ones, and keep "
                            "tokens and used time steps") {
  CHECK(run(set_two_factor{ann, 1, "box", "box", {"three"}}).fresh);
  CHECK(kept().tokens.epoch == 1);
  CHECK(send({.step = 100}) == wrong);
  CHECK(send({.recovery_hash = "one"}) == wrong);
  CHECK(send({.recovery_hash = "three"}) == accepted);
}

TEST_CASE_FIXTURE(
  enrolled, "lockouts double up to a day, and do not reveal a correct code") {
  use_free_guesses();
  CHECK(send({.step = 101, .now_ms = 29'999}) == otp_result{.wait_ms = 1});
  CHECK(send({.now_ms = 30'000}) == wrong);
  CHECK(send({.step = 101, .now_ms = 30'000}).wait_ms == 60'000);
  const auto day = in_ms(limits::wrong_code_pause_max);
  for (unix_ms days = 1; days <= 50; ++days)
    CHECK(send({.now_ms = days * day}) == wrong);
  CHECK(send({.now_ms = 50 * day}).wait_ms == day);
  CHECK(send({.step = 101, .now_ms = 51 * day}) == accepted);
  use_free_guesses();
}

TEST_CASE_FIXTURE(enrolled, "a recovery code ends a lockout") {
  use_free_guesses();
  CHECK(send({.recovery_hash = "two"}) == accepted);
  CHECK(send({.step = 101}) == accepted);
}

TEST_CASE_FIXTURE(enrolled,
                  "guesses with a reset link do not lock out logins") {
  use_free_guesses(true);
  CHECK(send({.step = 101, .with_reset_link = true}).wait_ms > 0);
  CHECK(send({.step = 101}) == accepted);
}

TEST_CASE_FIXTURE(enrolled, "removing the password of a 2FA account gives no "
                            "access to a backend or SSO provider") {
  run(put_user{.user = ann, .now_ms = 7, .password_hash = ""});
  REQUIRE(kept().password_hash.empty());
  CHECK(run(grant_tokens{.user = ann}).error == errc::forbidden);
  create_user claim{.user = ann, .name = "Ann", .now_ms = 9, .claims = true};
  claim.invited_ms = 8;
  CHECK(run(claim).error == errc::user_exists);
  claim.password_hash = "new";
  CHECK(run(claim).fresh);
  CHECK(kept().two_factor);
}

TEST_CASE_FIXTURE(enrolled, "revoking an API key removes 2FA only if it was "
                            "set up with the key's password") {
  const auto steal = [this] {
    run(put_user{
      .user = ann, .password_hash = "stolen", .provenance = {{"thief", 1}}});
  };
  steal();
  run(revoke_grants{ann, "thief", 50});
  CHECK(kept().two_factor);

  run(remove_two_factor{ann, 60});
  steal();
  REQUIRE(
    run(set_two_factor{ann, kept().tokens.epoch, "", "own", {"x"}, 100, 70})
      .fresh);
  run(revoke_grants{ann, "thief", 80});
  CHECK_FALSE(kept().two_factor);
}

TEST_CASE_FIXTURE(enrolled,
                  "an operator's 2FA reset revokes all tokens, once") {
  CHECK(run(remove_two_factor{ann, 7}).fresh);
  CHECK_FALSE(run(remove_two_factor{ann, 8}).fresh);
  CHECK_FALSE(kept().two_factor);
  CHECK(kept().tokens.epoch == 2);
}

TEST_CASE_FIXTURE(enrolled, "deleting an account removes its 2FA secret") {
  run(remove_user{ann, removal_mode::keep, 7});
  CHECK_FALSE(kept().two_factor);
}

} // namespace apply_two_factor_test
