// Tests the commands with which a backend manages a user.
#include "tests/fixtures/actors/fake_node.hpp"
#include "tests/fixtures/cluster/link_nodes.hpp"

#include <doctest/doctest.h>

namespace shard_users_test {

using namespace caucus;
using namespace caucus::test;
using namespace std::chrono_literals;

namespace {

const user_id ann{"ann@example.com"};

struct with_relay : fake_node {
  with_relay() {
    services->actors.relays.push_back(
      caf::actor_cast<relay_actor>(spawn<recorder>("relay", told)));
  }

  caf::expected<frame::reply> put(const frame::user_put& request) {
    return ask_user(ann.value(), request);
  }

  std::vector<revoke_connections> revoked() {
    return told->all<revoke_connections>();
  }

  std::shared_ptr<record> told = std::make_shared<record>();
};

} // namespace

TEST_CASE_FIXTURE(with_relay, "the answer has the user's row, and whether the "
                              "user is new") {
  auto reply = put({.user = ann, .name = "Ann"});
  REQUIRE(reply);
  auto user = get<frame::user_reply>(*reply);
  CHECK(user.created);
  CHECK(user.row.user == ann);
  CHECK(user.row.name == "Ann");
  reply = put({.user = ann, .name = ""});
  REQUIRE(reply);
  user = get<frame::user_reply>(*reply);
  CHECK_FALSE(user.created);
  CHECK(user.row.name == ann.value());
  CHECK(disk->logged<put_user>().front().now_ms == start_ms);
  CHECK(revoked().empty());
}

TEST_CASE_FIXTURE(with_relay, "a token needs a log entry only if no recent "
                              "grant of its key covers it") {
  const key_ref shop{"shop", 1};
  const auto entries_after_token = [this](const key_list& provenance) {
    const user_call call{
      ann, connection_id{1}, frame::user_token{ann}, {}, provenance};
    (void)ask<frame::reply>(services->actors.router, call);
    return disk->logged<grant_tokens>().size();
  };
  put({.user = ann});
  CHECK(entries_after_token({shop}) == 1);
  CHECK(entries_after_token({shop}) == 1);
  CHECK(entries_after_token({shop, {"other", 1}}) == 2);
  CHECK(entries_after_token({{"shop", 2}}) == 3);
  *now_ms += in_ms(limits::token_grant_time);
  CHECK(entries_after_token({shop}) == 4);
}

TEST_CASE_FIXTURE(with_relay, "a user can be read") {
  CHECK(error_of(ask_user(ann.value(), frame::user_info{ann}))
        == errc::user_not_found);
  put({.user = ann, .name = "Ann"});
  const auto reply = ask_user(ann.value(), frame::user_info{ann});
  REQUIRE(reply);
  CHECK(get<frame::user_reply>(*reply).row.name == "Ann");
  CHECK_FALSE(get<frame::user_reply>(*reply).created);
}

TEST_CASE_FIXTURE(with_relay, "disabling a user ends the sessions on all "
                              "nodes, and a retry does so again") {
  services->actors.links.put(
    node_id{5}, caf::actor_cast<link_actor>(spawn<recorder>("link", told)));
  services->actors.broker
    = caf::actor_cast<broker_actor>(spawn<recorder>("broker", told));
  put({.user = ann});
  CHECK(revoked().empty());
  for (const std::size_t count : {2, 4}) {
    CHECK(put({.user = ann, .disabled = true}));
    // Each revocation is sent twice: to the relay actor for local connections,
    // and to the broker actor for other nodes.
    REQUIRE(revoked().size() == count);
    CHECK(revoked().back().user == ann);
    CHECK(revoked().back().rule.disabled);
  }
  // Re-enabling the user must be announced too, or the nodes would keep closing
  // the user's new connections.
  CHECK(put({.user = ann, .disabled = false}));
  REQUIRE(revoked().size() == 6);
  CHECK_FALSE(revoked().back().rule.disabled);
}

TEST_CASE_FIXTURE(
  with_relay,
  "connections are notified that their user's role may have changed") {
  put({.user = ann, .name = "Ann"});
  CHECK(revoked().empty());
  CHECK(put({.user = ann, .role = user_role::admin}));
  CHECK(revoked().size() == 1);
}

TEST_CASE_FIXTURE(with_relay, "connections are notified that their user's "
                              "password was changed or removed") {
  put({.user = ann, .password_hash = "hash"});
  CHECK(disk->credentials(ann)->password_hash == "hash");
  CHECK(revoked().empty()); // a new user has no connections to close
  CHECK(put({.user = ann, .password_hash = ""}));
  CHECK(disk->credentials(ann)->password_hash.empty());
  CHECK(revoked().size() == 1);
}

TEST_CASE_FIXTURE(with_relay, "sessions also end if the outcome is unknown") {
  // A new user has no connections to close.
  put({.user = ann, .disabled = true});
  CHECK(revoked().empty());
  put({.user = ann, .disabled = true});
  script->error = errc::timeout;
  CHECK(error_of(put({.user = ann, .disabled = true})) == errc::timeout);
  CHECK(revoked().size() == 2);
  script->error = errc::unavailable; // the command had no effect
  CHECK(error_of(put({.user = ann, .disabled = true})) == errc::unavailable);
  CHECK(revoked().size() == 2);
}

TEST_CASE_FIXTURE(with_relay, "a commit that takes too long is a timeout") {
  script->hold = true;
  tell(new_client(), std::string{"slow"},
       user_call{ann, connection_id{1}, frame::user_put{.user = ann}});
  advance(limits::command_timeout + 2s);
  REQUIRE(responses->size() == 1);
  CHECK(responses->front().error == errc::timeout);
  commit();
  CHECK(responses->size() == 1);
  CHECK(disk->user(ann));
}

} // namespace shard_users_test
