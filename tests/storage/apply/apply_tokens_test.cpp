// Tests the commands for a user's tokens.
#include "model/limits.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

namespace apply_tokens_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};

struct of_ann : test::machine_fixture {
  of_ann() : machine_fixture(shard_of(ann)) {
    run(create_user{ann, "Ann", "hash", 5});
  }
  static user_id user_in_shard_of_ann() {
    for (int i = 0;; ++i)
      if (const user_id user{"sam" + std::to_string(i)};
          shard_of(user) == shard_of(ann))
        return user;
  }
  credentials_row kept() {
    return row<credentials_row>(keys.credentials(ann)).value();
  }
};

} // namespace

TEST_CASE_FIXTURE(of_ann, "revoking one token keeps the others valid") {
  CHECK(run(end_token{ann, 7, 100, 10}) == apply_result{.fresh = true});
  CHECK_FALSE(kept().tokens.allows({7, 0, 1, 0}));
  CHECK(kept().tokens.allows({8, 0, 1, 0}));
  CHECK(kept().password_hash == "hash");
}

TEST_CASE_FIXTURE(of_ann, "a revoked token is stored once, and expired ones "
                          "are removed to make space") {
  run(end_token{ann, 7, 100, 10});
  run(end_token{ann, 7, 100, 11});
  CHECK(kept().tokens.ended == std::vector<ended_token>{{7, 100}});
  // Even a clock that is far ahead does not make revoked tokens valid again.
  run(end_token{ann, 8, 200, 100});
  CHECK(kept().tokens.ended == std::vector<ended_token>{{7, 100}, {8, 200}});
  // Expired tokens are dropped from the revocation list to make room.
  for (std::uint64_t i = 9; i < 7 + limits::ended_tokens_max; ++i)
    run(end_token{ann, i, 200, 90});
  CHECK(kept().tokens.ended.size() == limits::ended_tokens_max);
  run(end_token{ann, 1000, 200, 100});
  CHECK(kept().tokens.epoch == 0);
  CHECK(kept().tokens.ended.size() == limits::ended_tokens_max);
  CHECK(kept().tokens.ended.front() == ended_token{8, 200});
}

TEST_CASE_FIXTURE(of_ann, "a new epoch revokes all tokens") {
  run(end_token{ann, 7, 100, 10});
  run(end_all_tokens{ann, 20});
  const auto tokens = kept().tokens;
  CHECK(tokens.epoch == 1);
  CHECK(tokens.since_ms == 20);
  CHECK_FALSE(tokens.allows({8, 0, 1, 0}));
  CHECK(tokens.allows({8, 1, 20, 0}));
}

TEST_CASE_FIXTURE(
  of_ann,
  "a revoked external token stays revoked, even if its time is in the future") {
  const auto idp = issuer_hash("idp");
  const user_id sam = user_in_shard_of_ann();
  run(create_user{sam, "Sam", {}, 5, idp});
  run(end_token{sam, 7, 100, 10});
  run(end_all_tokens{sam, 20});
  const auto tokens = row<credentials_row>(keys.credentials(sam))->tokens;
  CHECK_FALSE(tokens.allows({7, 1, 30, idp}));
  CHECK(tokens.allows({8, 1, 30, idp}));
}

TEST_CASE_FIXTURE(of_ann, "revoking too many single tokens revokes all") {
  for (std::uint64_t i = 1; i <= limits::ended_tokens_max; ++i)
    run(end_token{ann, i, 100, 10});
  CHECK(kept().tokens.epoch == 0);
  run(end_token{ann, 1000, 100, 10});
  CHECK(kept().tokens.epoch == 1);
  // Revoking all tokens also covers the individually revoked ones, so their
  // list is cleared.
  CHECK(kept().tokens.ended.empty());
}

TEST_CASE_FIXTURE(of_ann, "a new password revokes all tokens") {
  CHECK(run(set_password{ann, "new", 0, 20}) == apply_result{.fresh = true});
  CHECK(kept().password_hash == "new");
  CHECK(kept().tokens.epoch == 1);
}

TEST_CASE_FIXTURE(of_ann,
                  "only one of two simultaneous password changes succeeds") {
  CHECK(apply(set_password{ann, "one", 0, 20}).error == errc::none);
  CHECK(apply(set_password{ann, "two", 0, 20}).error == errc::conflict);
  end_batch();
  CHECK(kept().password_hash == "one");
  CHECK(kept().tokens.epoch == 1);
}

TEST_CASE_FIXTURE(
  of_ann, "tokens can be revoked in the same batch that creates the user") {
  test::machine_fixture of_bob{shard_of(bob)};
  of_bob.apply(create_user{bob, "Bob", "hash", 5});
  CHECK(of_bob.apply(end_all_tokens{bob, 6}).error == errc::none);
}

TEST_CASE_FIXTURE(of_ann, "revoking the tokens of an unknown user fails") {
  test::machine_fixture of_bob{shard_of(bob)};
  CHECK(of_bob.run(end_all_tokens{bob, 6}).error == errc::user_not_found);
  CHECK(of_bob.run(set_password{bob, "x", 0, 6}).error == errc::user_not_found);
}

TEST_CASE_FIXTURE(of_ann,
                  "a user belongs to the source that created it first") {
  const auto idp = issuer_hash("idp");
  CHECK(run(create_user{ann, "Ann", {}, 6, idp}).error == errc::user_exists);
  CHECK(kept().tokens.issuer == 0);
  const auto sam = user_in_shard_of_ann();
  CHECK(run(create_user{sam, "Sam", {}, 6, idp}).error == errc::none);
  CHECK(run(create_user{sam, "Sam", {}, 6, issuer_hash("x")}).error
        == errc::user_exists);
  CHECK(run(create_user{sam, "Sam", "hash", 6}).error == errc::user_exists);
  CHECK(run(set_password{sam, "hash", 0, 7}).error == errc::forbidden);
  const auto kept = row<credentials_row>(keys.credentials(sam));
  CHECK(kept->tokens.issuer == idp);
  CHECK(kept->password_hash.empty());
}

TEST_CASE_FIXTURE(
  of_ann, "a token is current until all tokens end, whatever the clocks say") {
  const token_facts token{.hash = 7, .epoch = 0, .issued_ms = 50};
  run(end_token{ann, 7, 100, 60});
  CHECK(kept().tokens.is_current(token));
  run(end_all_tokens{ann, 10});
  CHECK_FALSE(kept().tokens.is_current(token));
  CHECK(kept().tokens.is_current({.hash = 8, .epoch = 1, .issued_ms = 6}));
}

} // namespace apply_tokens_test
