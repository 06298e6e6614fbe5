// Tests the setup link, which creates the first admin account, when a node
// crashes during setup, or a concurrent request interferes.
#include "actors/accounts/accounts.hpp"
#include "auth/signed_codes.hpp"
#include "model/log/command.hpp"
#include "tests/fixtures/actors/account_request.hpp"
#include "tests/fixtures/actors/deterministic.hpp"

#include <doctest/doctest.h>

#include <map>

namespace setup_link_test {

using namespace caucus;

/// One fake actor acts as the router, the controller and the password hasher.
struct fixture : test::deterministic {
  fixture() {
    const auto cluster
      = keep(system().spawn([this] { return play_cluster(); }));
    node->now = [] { return unix_ms{1}; };
    node->actors.router = caf::actor_cast<router_actor>(cluster);
    node->actors.controller = caf::actor_cast<controller_actor>(cluster);
    accounts = keep(spawn_accounts(
      system(), {node, signer, {caf::actor_cast<hasher_actor>(cluster)}}));
  }

  errc set_up(const char* user) {
    auto outcome = errc::internal;
    const register_account request{
      {.user = user,
       .password = "long enough",
       .setup = auth::make_setup_code(*signer, 1)}};
    test::request_account(accounts, request, [&](const auto& response) {
      outcome = response.error;
    });
    advance(limits::command_retry_time);
    writes_left = -1;
    return outcome;
  }

  caf::behavior play_cluster() {
    return {[this](const make_hash&) { return std::to_string(++hashes); },
            [this](const read_credentials& query)
              -> caf::result<storage::credentials_row> {
              if (!credentials.contains(query.user.value()))
                return caf::make_error(errc::user_not_found);
              return credentials[query.user.value()];
            },
            [this](const user_call& call) -> caf::result<frame::reply> {
              const auto& user = call.user.value();
              if (!credentials.contains(user))
                return caf::make_error(errc::user_not_found);
              const user_row row{.unclaimed
                                 = user == imported
                                   && credentials[user].password_hash.empty()};
              return frame::reply{frame::user_reply{row}};
            },
            [this](const propose& proposal) -> caf::result<apply_result> {
              if (writes_left == 0)
                return caf::make_error(errc::timeout);
              --writes_left;
              const auto row
                = get<create_user>(*decode_command(*proposal.command));
              credentials[row.user.value()]
                = {.password_hash = row.password_hash, .used_setup = true};
              return apply_result{};
            },
            [this](const admin_call& call) -> caf::result<admin_response> {
              if (writes_left == 0)
                return caf::make_error(errc::timeout);
              --writes_left;
              if (state != call.setting_before && state != call.setting_after)
                return caf::make_error(errc::conflict);
              state = call.setting_after;
              node->settings.map.put({.setup = state});
              return admin_response{};
            }};
  }

  services_ptr node = std::make_shared<node_services>();
  std::shared_ptr<auth::token_authority> signer
    = std::make_shared<auth::token_authority>(std::string(32, 'a'));
  accounts_actor accounts;
  std::map<std::string, storage::credentials_row> credentials;
  std::string state;
  std::string imported; // an account that is unclaimed until it has a password
  int hashes = 0;
  // How many writes succeed in the next `set_up`. Later writes are lost.
  int writes_left = -1;
};

TEST_CASE_FIXTURE(fixture, "a setup that made no account can be finished") {
  writes_left = 1;
  CHECK(set_up("ann") == errc::timeout);
  CHECK(set_up("bob") == errc::forbidden);
  SUBCASE("with the same name") {
    CHECK(set_up("ann") == errc::none);
  }
  SUBCASE("with another name, if another user has taken the first") {
    credentials["ann"] = {};
    CHECK(set_up("ann") == errc::user_exists);
    CHECK(set_up("bob") == errc::none);
  }
  CHECK(state == setup_finished);
}

TEST_CASE_FIXTURE(
  fixture, "a setup link counts as used even if the last setup step was lost") {
  writes_left = 2;
  CHECK(set_up("ann") == errc::none);
  CHECK(set_up("bob") == errc::forbidden);
  CHECK(credentials.size() == 1);
  CHECK(state == setup_finished);
}

TEST_CASE_FIXTURE(fixture, "the link stays reserved for an imported account "
                           "that it has not claimed yet") {
  imported = "ann";
  credentials[imported] = {};
  writes_left = 1;
  CHECK(set_up("ann") == errc::timeout);
  CHECK(set_up("bob") == errc::forbidden);
  CHECK(set_up("ann") == errc::none);
  CHECK(credentials["ann"].used_setup);
}

} // namespace setup_link_test
