// Tests the order in which passwords are checked.
#include "actors/accounts/accounts.hpp"
#include "tests/fixtures/actors/connection_fixture.hpp"

#include <map>

namespace password_queue_test {

using namespace caucus;
using namespace caucus::test;

namespace {

constexpr auto right = "correct horse";

/// Holds the password hasher's jobs until the test completes them.
struct held_hashes {
  caf::local_actor* hasher = nullptr;
  std::vector<std::string> asked;
  std::vector<caf::typed_response_promise<bool>> checks;
  std::vector<caf::typed_response_promise<std::string>> made;
};

class slow_hasher_state {
public:
  static inline const char* name = "slow_hasher";
  slow_hasher_state(hasher_actor::pointer self, held_hashes* held)
    : self_(self), held_(held) {
    held->hasher = self;
  }
  hasher_actor::behavior_type make_behavior() {
    return {
      [this](const make_hash& request) -> caf::result<std::string> {
        held_->asked.push_back("make " + request.password);
        held_->made.push_back(self_->make_response_promise<std::string>());
        return held_->made.back();
      },
      [this](const check_hash& request) -> caf::result<bool> {
        held_->asked.push_back(request.password);
        held_->checks.push_back(self_->make_response_promise<bool>());
        return held_->checks.back();
      },
    };
  }

private:
  hasher_actor::pointer self_;
  held_hashes* held_;
};

struct fixture : connection_fixture {
  fixture() {
    script.on_user = [](const user_call&) -> caf::result<frame::reply> {
      return frame::reply{frame::user_reply{}};
    };
    script.on_credentials = [](const read_credentials& query)
      -> caf::result<storage::credentials_row> {
      if (query.user == user_id{"nobody"})
        return caf::make_error(errc::user_not_found);
      return storage::credentials_row{query.user, "hash", {}};
    };
  }

  ~fixture() {
    kill(accounts);
    held = {};
  }

  /// Sends a request. The response is stored in `responses` under `name`.
  template <class What>
  void begin(const std::string& name, What request) {
    test::request_account(accounts, request,
                          [this, name](const auto& response) {
                            responses.emplace(name, response);
                          });
    run();
  }

  void log_in(const std::string& name, const char* user, net::caller from) {
    net::credentials who{user, name};
    who.from = std::move(from);
    begin(name, login_account{who});
  }

  /// Completes the password hasher's newest job.
  void hashed(bool good) {
    REQUIRE_FALSE(held.checks.empty());
    auto done = std::move(held.checks.back());
    held.checks.pop_back();
    held.hasher->context(nullptr); // the hasher is not running now
    done.deliver(good);
    run();
  }

  /// Tries wrong passwords of one user, one after the other.
  void guess(const char* user, net::address_key from, std::uint32_t times) {
    for (std::uint32_t i = 0; i < times; ++i) {
      const auto name = std::string{user} + " guess " + std::to_string(i);
      log_in(name, user, {from});
      hashed(false);
      REQUIRE(responses.at(name).error == errc::bad_credentials);
      responses.erase(name);
    }
  }

  std::string token(const char* user) {
    return tokens->issue({user_id{user}, now + 60'000}, now);
  }

  held_hashes held;
  std::map<std::string, net::account_response> responses;
  accounts_actor accounts = keep(spawn_accounts(
    system(),
    {services,
     tokens,
     {spawn<hasher_actor::stateful_impl<slow_hasher_state>>(&held)}}));
};

} // namespace

TEST_CASE_FIXTURE(fixture,
                  "password checks are served round-robin by IP address") {
  // IPv6 addresses with the same /48 prefix count as one client.
  std::uint64_t customer = 0x2001'0db8'0001'0000;
  for (const char* one : {"a1", "a2", "a3"})
    log_in(one, "ann", {++customer});
  log_in("b1", "bob", {0x2001'0db8'0002'0000});
  for (int i = 0; i < 4; ++i)
    hashed(true);
  CHECK(held.asked == std::vector<std::string>{"a1", "a2", "b1", "a3"});
  CHECK(responses.size() == 4);
  CHECK(responses.at("b1").error == errc::none);
}

TEST_CASE_FIXTURE(fixture,
                  "a request is skipped if its client has disconnected") {
  log_in("a1", "ann", {1});
  const auto gone = cancel_token::of_client();
  for (int i = 0; i < 100; ++i)
    log_in("gone" + std::to_string(i), "ann", {1, gone});
  log_in("a2", "ann", {1});
  gone.leave();
  hashed(false);
  hashed(true);
  CHECK(held.asked == std::vector<std::string>{"a1", "a2"});
  CHECK(responses.at("a2").error == errc::none);
}

TEST_CASE_FIXTURE(
  fixture,
  "a request that waited too long fails without checking the password") {
  log_in("a1", "ann", {1});
  log_in("a2", "ann", {1});
  advance(limits::password_turn_time);
  hashed(false);
  CHECK(held.asked.size() == 1);
  CHECK(responses.at("a2").error == errc::unavailable);
}

TEST_CASE_FIXTURE(fixture, "one address cannot fill the queue") {
  log_in("first", "ann", {1});
  for (std::size_t i = 0; i < limits::passwords_waiting_max; ++i)
    log_in("a" + std::to_string(i), "u", {1});
  CHECK(responses.empty());
  log_in("more", "u", {1});
  CHECK(responses.at("more").error == errc::unavailable);
  log_in("b", "bob", {1 << 16});
  CHECK(responses.size() == 2); // a login from the first IP address was dropped
  hashed(false);
  hashed(false);
  hashed(true);
  CHECK(responses.at("b").error == errc::none);
}

TEST_CASE_FIXTURE(fixture, "token requests skip the queue; a password change "
                           "waits for at most one unauthenticated request") {
  for (int i = 0; i < 50; ++i)
    log_in("a" + std::to_string(i), "ann", {1});
  begin("refresh", refresh_token{token("bob")});
  CHECK(responses.at("refresh").error == errc::none);
  begin("logout", logout_account{token("bob"), true});
  CHECK(responses.at("logout").error == errc::none);
  begin("change", change_password{token("cat"), right, "a new horse", {1}});
  hashed(false);
  CHECK(held.asked.back() == right);
}

TEST_CASE_FIXTURE(fixture, "wrong passwords slow down their address for that "
                           "user, even for unknown users") {
  for (const char* user : {"ann", "nobody"}) {
    CAPTURE(user);
    guess(user, 1, limits::wrong_passwords_free);
    const auto before = held.asked.size();
    log_in("soon", user, {1});
    CHECK(held.asked.size() == before);
    CHECK(responses.at("soon").error == errc::rate_limited);
    CHECK(responses.at("soon").retry_after_ms == 1000);
    responses.clear();
    log_in("elsewhere", user, {2 << 16});
    hashed(true);
    CHECK(responses.at("elsewhere").error == errc::none);
    log_in("another", "bob", {1});
    hashed(true);
    CHECK(responses.at("another").error == errc::none);
    advance(limits::wrong_password_pause_min);
    log_in("later", user, {1});
    hashed(true);
    CHECK(responses.at("later").error == errc::none);
    responses.clear();
  }
}

TEST_CASE_FIXTURE(
  fixture, "simultaneous guesses are no faster than guesses in sequence") {
  for (int i = 0; i < 20; ++i)
    log_in("g" + std::to_string(i), "ann", {1});
  for (std::uint32_t i = 0; i < limits::wrong_passwords_free; ++i)
    hashed(false);
  CHECK(held.checks.empty());
  CHECK(held.asked.size() == limits::wrong_passwords_free);
  CHECK(responses.at("g19").error == errc::rate_limited);
}

TEST_CASE_FIXTURE(fixture,
                  "a stolen token does not help to guess the password") {
  for (std::uint32_t i = 0; i < limits::wrong_passwords_free; ++i) {
    begin("c" + std::to_string(i),
          change_password{token("ann"), "a guess", "a new horse", {1}});
    hashed(false);
  }
  begin("more", change_password{token("ann"), "a guess", "a new horse", {1}});
  CHECK(responses.at("more").error == errc::rate_limited);
}

TEST_CASE_FIXTURE(
  fixture, "waiting requests get an error when the accounts actor ends") {
  for (int i = 0; i < 50; ++i)
    log_in(std::to_string(i), "ann", {1});
  CHECK(held.asked.size() == 1);
  CHECK(responses.empty());
  kill(accounts);
  log_in("late", "ann", {1});
  CHECK(responses.size() == 51);
  for (const auto& [name, response] : responses)
    CHECK(response.error
          == (name == "late" ? errc::unavailable : errc::timeout));
}

TEST_CASE_FIXTURE(
  fixture, "a request between two tries gets an error when the actor ends") {
  script.on_credentials
    = [](const read_credentials&) -> caf::result<storage::credentials_row> {
    return caf::make_error(errc::unavailable);
  };
  log_in("ann", "ann", {1});
  CHECK(responses.empty());
  kill(accounts);
  REQUIRE(responses.contains("ann"));
  CHECK(responses.at("ann").error == errc::timeout);
}

} // namespace password_queue_test
