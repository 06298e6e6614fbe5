// Tests that an account's links end together, whatever the nodes' clocks say.
#include "tests/fixtures/map_rows.hpp"
#include "tests/fixtures/results.hpp"

#include <doctest/doctest.h>

namespace apply_links_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

user_id ann() {
  return user_id{"ann"};
}

/// Ann is unclaimed, and has an address.
struct imported : test::machine_fixture {
  imported() : machine_fixture(shard_of(ann())) {
    run(with_address("a@example.com", 100));
  }

  static put_user with_address(const char* address, unix_ms now) {
    return {
      .user = ann(), .now_ms = now, .by_operator = true, .email = address};
  }

  credentials_row credentials() {
    return row<credentials_row>(keys.credentials(ann()))
      .value_or(credentials_row{});
  }

  errc activate(unix_ms stamp) {
    return run(create_user{.user = ann(),
                           .name = "Ann",
                           .password_hash = "hash",
                           .claims = true,
                           .invited_ms = stamp})
      .error;
  }

  errc confirm(const char* address, unix_ms stamp) {
    return run(
             set_email{.user = ann(), .address = address, .link_stamp = stamp})
      .error;
  }
};

/// Each list of commands ends Ann's links, on a leader whose clock says `now`.
std::vector<std::vector<command>> endings(unix_ms now) {
  return {{imported::with_address("b@example.com", now)},
          {imported::with_address("", now)},
          {imported::with_address("b@example.com", now),
           imported::with_address("a@example.com", now)},
          {log_out_user{ann(), true, now}},
          {put_user{.user = ann(), .disabled = true, .now_ms = now},
           put_user{.user = ann(), .disabled = false, .now_ms = now}}};
}

} // namespace

TEST_CASE("a link ends and the next one works, even if a clock jumps") {
  const auto count = endings(0).size();
  for (const unix_ms now : {0, 500, 999, 1000, 1001, 5000})
    for (std::size_t i = 0; i < count * count; ++i) {
      CAPTURE(now);
      CAPTURE(i);
      imported account;
      const auto first = endings(1000).at(i / count);
      for (const auto& step : first)
        account.run(step);
      account.run(imported::with_address("a@example.com", 1000));
      const auto stamp = account.credentials().link_stamp();
      const auto second = endings(now).at(i % count);
      for (const auto& step : second)
        account.run(step);
      CHECK(account.activate(stamp) == errc::forbidden);
      CHECK(account.confirm("a@example.com", stamp) == errc::forbidden);
      CHECK(account.activate(account.credentials().link_stamp()) == errc::none);
    }
}

TEST_CASE_FIXTURE(imported,
                  "creating an account or repeating an import ends no link") {
  run(with_address("a@example.com", 200));
  run(put_user{.user = ann(), .name = "Ann B.", .now_ms = 300});
  CHECK(activate(50) == errc::none);
}

TEST_CASE_FIXTURE(imported,
                  "a confirmation link works once, and ends the others") {
  const auto stamp = credentials().link_stamp();
  REQUIRE(activate(stamp) == errc::none);
  REQUIRE(confirm("a@example.com", stamp) == errc::none);
  CHECK(confirm("a@example.com", stamp) == errc::forbidden);
  CHECK(confirm("b@example.com", stamp) == errc::forbidden);
  CHECK(confirm("b@example.com", credentials().link_stamp()) == errc::none);
}

TEST_CASE_FIXTURE(
  imported, "2FA keeps an invitation's link only before the first session") {
  const auto stamp = credentials().link_stamp();
  REQUIRE(activate(stamp) == errc::none);
  const auto epoch = credentials().tokens.epoch;
  auto expected = errc::none;
  SUBCASE("before") {}
  SUBCASE("after") {
    run(record_session{.user = ann(), .session = {.id = 1}, .epoch = epoch});
    expected = errc::forbidden;
  }
  REQUIRE(run(set_two_factor{.user = ann(),
                             .epoch = epoch,
                             .after = "secret",
                             .step = 1,
                             .now_ms = 200})
            .fresh);
  CHECK(confirm("a@example.com", stamp) == expected);
}

TEST_CASE_FIXTURE(
  imported, "release 1.2 can read the row until the upgrade is finished") {
  cluster_version = version_1_2;
  const auto all = endings(200);
  for (const auto& steps : all)
    for (const auto& step : steps)
      run(step);
  CHECK(credentials().links_since_ms == 0);
  cluster_version = version_1_3;
  CHECK(activate(150) == errc::forbidden); // the logout from before counts
  CHECK(activate(250) == errc::none);
}

} // namespace apply_links_test
