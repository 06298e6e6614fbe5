// Tests users that a backend creates and updates.
#include "model/accounts/token_rule.hpp"
#include "tests/fixtures/map_rows.hpp"

#include <doctest/doctest.h>

namespace apply_put_user_test {

using namespace caucus;
using namespace caucus::storage;

namespace {

const user_id ann{"ann@example.com"};

struct of_ann : test::machine_fixture {
  of_ann() : machine_fixture(shard_of(ann)) {}

  user_row user() { return row<user_row>(keys.user(ann)).value(); }
  credentials_row credentials() {
    return row<credentials_row>(keys.credentials(ann)).value();
  }
  apply_result set_role(user_role role) {
    return run(put_user{.user = ann, .role = role, .now_ms = 9});
  }
};

} // namespace

TEST_CASE_FIXTURE(of_ann, "a new user has the id as name and no password") {
  CHECK(run(put_user{.user = ann, .now_ms = 5})
        == apply_result{
          .fresh = true, .feed_only = true, .content = new_user_result{}});
  CHECK(user().name == ann.value());
  CHECK(user().created_ms == 5);
  CHECK(user().role == user_role::member);
  CHECK(credentials().password_hash.empty());
  CHECK(credentials().tokens == token_rule{});
  CHECK(run(create_user{ann, "", "hash", 6}).error == errc::user_exists);
}

TEST_CASE_FIXTURE(of_ann,
                  "a new service user can authenticate only with an API key") {
  CHECK(set_role(user_role::service).content
        == result_content{new_user_result{}});
  CHECK(credentials().tokens == token_rule{.issuer = key_issuer()});
}

TEST_CASE_FIXTURE(of_ann, "only the given fields change, and the same command "
                          "again changes nothing") {
  run(put_user{.user = ann, .name = "Ann", .data = R"({"plan":"gold"})"});
  const put_user admin{.user = ann, .role = user_role::admin};
  CHECK(run(admin) == apply_result{.fresh = true, .feed_only = true});
  CHECK(run(admin) == apply_result{});
  CHECK(user().name == "Ann");
  CHECK(user().data == R"({"plan":"gold"})");
  CHECK(user().role == user_role::admin);
  CHECK(run(put_user{.user = ann, .data = ""}).fresh);
  CHECK(user().data.empty());
}

TEST_CASE_FIXTURE(of_ann,
                  "a user keeps the password when a backend changes the name") {
  run(create_user{ann, "Ann", "hash", 5});
  run(put_user{.user = ann, .name = "Anna"});
  CHECK(credentials().password_hash == "hash");
  CHECK(credentials().tokens.allows({7, 0, 1, 0}));
}

TEST_CASE_FIXTURE(of_ann, "a disabled user has no valid token and no device") {
  run(create_user{ann, "Ann", "hash", 5});
  run(register_device{ann, {.device = "phone"}});
  const auto done = run(put_user{.user = ann, .disabled = true, .now_ms = 9});
  CHECK(done.fresh);
  // Ann's conversations are notified that she has no push device.
  CHECK(done.outbox_rows == 1);
  CHECK_FALSE(row<devices_row>(keys.devices(ann)));
  CHECK(user().disabled);
  CHECK(credentials().tokens.disabled);
  CHECK_FALSE(credentials().tokens.allows({7, 0, 1, 0}));
  CHECK_FALSE(credentials().tokens.allows({7, 1, 10, 0}));
  // After being re-enabled, Ann must log in again.
  CHECK(run(put_user{.user = ann, .disabled = false}).fresh);
  CHECK_FALSE(user().disabled);
  CHECK_FALSE(credentials().tokens.allows({7, 0, 1, 0}));
  CHECK(credentials().tokens.allows({7, 1, 10, 0}));
  CHECK(credentials().password_hash == "hash");
}

TEST_CASE_FIXTURE(of_ann, "a new user can have a password from another "
                          "system") {
  CHECK(run(put_user{.user = ann, .password_hash = "old"}).content
        == result_content{new_user_result{}});
  CHECK(credentials().password_hash == "old");
}

TEST_CASE_FIXTURE(of_ann, "another password ends all tokens and removes the "
                          "devices, but the same one changes nothing") {
  run(create_user{ann, "Ann", "hash", 5});
  run(register_device{ann, {.device = "phone"}});
  const put_user same{.user = ann, .password_hash = "hash"};
  CHECK(run(same) == apply_result{});
  CHECK(credentials().tokens.allows({7, 0, 1, 0}));
  const put_user other{.user = ann, .now_ms = 9, .password_hash = "new"};
  CHECK(run(other)
        == apply_result{.fresh = true, .outbox_rows = 1, .feed_only = true});
  CHECK(credentials().password_hash == "new");
  CHECK_FALSE(credentials().tokens.allows({7, 0, 1, 0}));
  CHECK_FALSE(row<devices_row>(keys.devices(ann)));
  CHECK(run(other) == apply_result{}); // a retry
  CHECK(credentials().tokens.allows({7, 1, 10, 0}));
}

TEST_CASE_FIXTURE(
  of_ann,
  "a backend takes over a user name that somebody else has registered") {
  run(create_user{ann, "Eve", "hash", 5});
  const put_user take{.user = ann, .name = "Ann", .password_hash = ""};
  CHECK(run(take).fresh);
  CHECK(user().name == "Ann");
  CHECK(credentials().password_hash.empty());
  CHECK_FALSE(credentials().tokens.allows({7, 0, 1, 0}));
  CHECK(credentials().tokens.allows({7, 1, 10, 0}));
}

TEST_CASE_FIXTURE(
  of_ann, "a user of an API key or an external issuer cannot get a password") {
  const put_user service{
    .user = ann, .role = user_role::service, .password_hash = "hash"};
  CHECK(run(service).error == errc::forbidden);
  CHECK(rows.committed.empty());
  run(create_user{ann, "Ann", {}, 5, issuer_hash("https://id.example")});
  for (const auto* hash : {"hash", ""})
    CHECK(run(put_user{.user = ann, .password_hash = hash}).error
          == errc::forbidden);
}

TEST_CASE_FIXTURE(of_ann, "a user can be created disabled") {
  run(put_user{.user = ann, .disabled = true});
  CHECK(user().disabled);
  CHECK(credentials().tokens.disabled);
}

TEST_CASE_FIXTURE(of_ann, "a human user never becomes a service") {
  run(create_user{ann, "Ann", "hash", 5});
  CHECK(set_role(user_role::service).error == errc::conflict);
  CHECK(set_role(user_role::admin).fresh);
  CHECK(set_role(user_role::service).error == errc::conflict);
  CHECK(user().role == user_role::admin);
}

TEST_CASE_FIXTURE(of_ann, "a service never becomes a human user") {
  CHECK(set_role(user_role::service).content
        == result_content{new_user_result{}});
  CHECK(set_role(user_role::service) == apply_result{});
  CHECK(set_role(user_role::admin).error == errc::conflict);
  CHECK(set_role(user_role::member).error == errc::conflict);
  CHECK(run(put_user{.user = ann, .name = "Shop"}).fresh);
}

TEST_CASE_FIXTURE(of_ann,
                  "only its API key determines what a key's user may do") {
  run(create_user{ann, "bot", {}, 5, key_issuer(), user_role::admin});
  CHECK(set_role(user_role::member).error == errc::forbidden);
  CHECK(run(put_user{.user = ann, .disabled = true}).error == errc::forbidden);
  CHECK(set_role(user_role::admin) == apply_result{});
  CHECK(run(put_user{.user = ann, .name = "Bot", .disabled = false}).fresh);
}

TEST_CASE_FIXTURE(of_ann, "an invalid id is refused") {
  CHECK(run(put_user{.user = user_id{"a:b"}}).error == errc::bad_request);
  CHECK(run(put_user{.user = user_id{".."}}).error == errc::bad_request);
  CHECK(rows.committed.empty());
}

} // namespace apply_put_user_test
