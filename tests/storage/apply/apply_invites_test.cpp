// Tests how invite links count their uses, and that their number is limited.
#include "model/limits/invites.hpp"
#include "model/snowflake.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

namespace apply_invites_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const user_id cat{"cat"};
const conv_id group{"g:1"};

/// A private group that Ann owns.
struct club : test::machine_fixture {
  club() : machine_fixture(shard_of(group)) { create_group(); }

  void create_group() {
    run(create_conversation{group, conv_kind::group, ann, "club", {ann}, 7});
  }
  message_id next_id() {
    return snowflake::make(snowflake::epoch_ms + ++count, node_id{1}, 0);
  }
  /// Creates a single-use invite, and sets `code`.
  errc invite(unix_ms now = 7) {
    do
      code = std::to_string(10'000'000 + ++count) + "abcdefghjkmn";
    while (shard_of_invite(code) != shard_of(group));
    return run(create_invite{{code, group, ann, now, 0, 1}}).error;
  }
  errc reserve(const user_id& user, std::uint64_t attempt) {
    return run(reserve_invite{code, {user, attempt}, 7}).error;
  }
  errc join(const user_id& user) {
    return run(
             add_group_members{group, user, {user}, next_id(), 0, false, code})
      .error;
  }

  std::int64_t count = 0;
  std::string code;
};

} // namespace

TEST_CASE_FIXTURE(
  club, "an invite use is reserved for one user name, and counts once") {
  invite();
  CHECK(reserve(bob, 1) == errc::none);
  CHECK(reserve(bob, 2) == errc::none);
  CHECK(join(cat) == errc::forbidden);
  CHECK(join(bob) == errc::none);
  CHECK(join(bob) == errc::none);
  CHECK(row<invite_row>(keys.invite(invite_id(code)))->uses == 1);
}

TEST_CASE_FIXTURE(club,
                  "a failed registration releases only its own invite use") {
  invite();
  reserve(bob, 1);
  CHECK(run(settle_invite{code, {bob, 1}}).fresh);
  CHECK_FALSE(run(settle_invite{code, {bob, 1}}).fresh);
  CHECK(reserve(cat, 2) == errc::none);
  reserve(cat, 3);
  run(settle_invite{code, {cat, 2}});
  CHECK(reserve(bob, 4) == errc::forbidden);
}

TEST_CASE_FIXTURE(club,
                  "an invite is not valid for a later group with the same id") {
  invite();
  run(delete_conversation{group, ann, true, 7});
  create_group();
  CHECK(join(bob) == errc::forbidden);
}

TEST_CASE_FIXTURE(club, "only unusable invites are evicted for new ones") {
  for (std::size_t i = 0; i < limits::invites_per_creator_max; ++i)
    REQUIRE(invite() == errc::none);
  const auto last = invite_id(code);
  CHECK(invite() == errc::too_large);
  run(revoke_invite{last, ann});
  CHECK(invite() == errc::none);
  CHECK_FALSE(row<invite_row>(keys.invite(last)));
  CHECK_FALSE(row<invite_index_row>(keys.invite_index(group.value(), last)));
}

TEST_CASE_FIXTURE(club, "an unusable invite is deleted when it is old") {
  invite();
  const auto key = keys.invite(invite_id(code));
  join(bob);
  invite();
  CHECK(row<invite_row>(key));
  invite(7 + in_ms(limits::invite_kept));
  CHECK_FALSE(row<invite_row>(key));
}

TEST_CASE_FIXTURE(
  club, "another code with an invite's id neither works nor replaces it") {
  invite();
  code.back() = 'z';
  CHECK(run(create_invite{{code, group, ann}}).error == errc::conflict);
  CHECK(join(bob) == errc::forbidden);
}

} // namespace apply_invites_test
