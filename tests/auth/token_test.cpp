// Tests the cluster's tokens and their signing key.
#include "auth/password.hpp"
#include "auth/token.hpp"
#include "tests/fixtures/temp_dir.hpp"

#include <doctest/doctest.h>
#include <sys/stat.h>

#include <fstream>

namespace token_test {

using namespace caucus;
using namespace caucus::auth;

namespace {

constexpr unix_ms now = 1'800'000'000'000;
const std::string key_a(32, 'a');
const std::string key_b(32, 'b');

} // namespace

TEST_CASE("decryption needs the same secret and an intact ciphertext") {
  const caucus::auth::token_authority ours{std::string(32, 's')};
  const caucus::auth::token_authority theirs{std::string(32, 'o')};
  const auto box = ours.encrypt("the key");
  CHECK(box.find("the key") == box.npos);
  CHECK(box == ours.encrypt("the key"));
  // Different plaintexts get different nonces.
  CHECK(box.substr(0, 24) != ours.encrypt("the kez").substr(0, 24));
  CHECK(ours.decrypt(box).value() == "the key");
  CHECK_FALSE(theirs.decrypt(box).has_value());
  for (std::size_t size = 0; size < box.size(); ++size)
    CHECK_FALSE(ours.decrypt(box.substr(0, size)).has_value());
}

TEST_CASE("a token is valid for its user until it expires") {
  token_authority authority{key_a};
  const auto token = authority.issue({user_id{"alice"}, now + 5000}, now);
  claims who;
  REQUIRE(authority.verify(token, now + 4999, who) == errc::none);
  CHECK(who.user == user_id{"alice"});
  CHECK(who.expires_ms == now + 5000);
  CHECK(authority.verify(token, now + 5000, who) == errc::token_expired);
}

TEST_CASE("a token has its user's epoch and the time when it was issued") {
  token_authority authority{key_a};
  token_facts facts;
  facts.epoch = 7;
  const auto token
    = authority.issue({user_id{"alice"}, now + 5000, facts}, now + 999);
  claims who;
  REQUIRE(authority.verify(token, now, who) == errc::none);
  CHECK(who.token.epoch == 7);
  CHECK(who.token.issued_ms == now);
  CHECK(who.token.issuer == 0);
}

TEST_CASE("a token without an epoch belongs to the first one") {
  // The header {"alg":"HS256","typ":"JWT"} and the claims
  // {"iss":"caucus","sub":"alice","exp":4102444800}, signed with key_a.
  const std::string token
    = "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9.eyJpc3MiOiJjYXVjdXMiL"
      "CJzdWIiOiJhbGljZSIsImV4cCI6NDEwMjQ0NDgwMH0.o7UX0gloBfWyh_k"
      "fF0x6cYe4KHeEaWYYXDDr-LYatt4";
  claims who;
  REQUIRE(token_authority{key_a}.verify(token, now, who) == errc::none);
  CHECK(who.token.epoch == 0);
  CHECK(who.token.issued_ms == 0);
}

TEST_CASE("two tokens of the same second are different") {
  token_authority authority{key_a};
  claims one;
  claims two;
  for (auto* who : {&one, &two}) {
    const auto token = authority.issue({user_id{"alice"}, now + 5000}, now);
    REQUIRE(authority.verify(token, now, *who) == errc::none);
  }
  CHECK(one.token.hash != two.token.hash);
  CHECK(one.token.hash != 0);
}

TEST_CASE("a token has the same hash in both encodings") {
  token_authority authority{key_a};
  auto token = authority.issue({user_id{"alice"}, now + 5000}, now);
  claims who;
  REQUIRE(authority.verify(token, now, who) == errc::none);
  // Change an unused bit: only four of the last character's six bits count.
  const std::string letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrst"
                              "uvwxyz0123456789-_";
  const auto at = letters.find(token.back());
  token.back() = letters[at ^ 1U];
  claims again;
  if (authority.verify(token, now, again) == errc::none)
    CHECK(again.token.hash == who.token.hash);
}

TEST_CASE("a token signed with another key is invalid") {
  const auto token
    = token_authority{key_b}.issue({user_id{"alice"}, now + 5000}, now);
  claims who;
  CHECK(token_authority{key_a}.verify(token, now, who) == errc::bad_token);
}

TEST_CASE("an operator's token is valid until it expires") {
  token_authority authority{key_a};
  const auto token = authority.issue_admin(now + 5000, now);
  CHECK(authority.verify_admin(token, now + 4999) == errc::none);
  CHECK(authority.verify_admin(token, now + 5000) == errc::token_expired);
  CHECK(token_authority{key_b}.verify_admin(token, now) == errc::bad_token);
  CHECK(authority.verify_admin("", now) == errc::bad_token);
}

TEST_CASE(
  "a user's token never has operator access, whatever the user's name") {
  token_authority authority{key_a};
  for (const auto* name : {"alice", "admin"}) {
    const auto token = authority.issue({user_id{name}, now + 5000}, now);
    CHECK(authority.verify_admin(token, now) == errc::forbidden);
  }
}

TEST_CASE("an operator's token is not valid for a user") {
  token_authority authority{key_a};
  claims who;
  CHECK(authority.verify(authority.issue_admin(now + 5000, now), now, who)
        == errc::bad_token);
}

TEST_CASE("a token without a signature is invalid") {
  // The header {"alg":"none","typ":"JWT"} and the claims
  // {"iss":"caucus","sub":"alice","exp":4102444800}.
  const std::string none
    = "eyJhbGciOiJub25lIiwidHlwIjoiSldUIn0."
      "eyJpc3MiOiJjYXVjdXMiLCJzdWIiOiJhbGljZSIsImV4cCI6NDEwMjQ0NDgwMH0.";
  claims who;
  CHECK(token_authority{key_a}.verify(none, now, who) == errc::bad_token);
}

TEST_CASE("changing any character makes a token invalid") {
  token_authority authority{key_a};
  const auto token = authority.issue({user_id{"alice"}, now + 5000}, now);
  for (std::size_t i = 0; i + 1 < token.size(); ++i) {
    // The last character of a base64url part has unused bits.
    if (token[i + 1] == '.')
      continue;
    auto bad = token;
    bad[i] = bad[i] == 'A' ? 'B' : 'A';
    claims who;
    CAPTURE(i);
    CHECK(authority.verify(bad, now, who) == errc::bad_token);
  }
}

TEST_CASE("random text is not a valid token") {
  token_authority authority{key_a};
  claims who;
  for (auto text : {"", ".", "..", "a.b.c", "ey.ey.ey"})
    CHECK(authority.verify(text, now, who) == errc::bad_token);
  CHECK(authority.verify(std::string(100'000, 'x'), now, who)
        == errc::bad_token);
}

TEST_CASE("the secret is created once, with mode 0600") {
  REQUIRE(initialise());
  caucus::test::temp_dir dir;
  const auto file = dir.path() / "token.key";
  const auto first = load_or_create_secret(file);
  REQUIRE(first);
  CHECK(first->size() == 32);
  struct stat info {};
  REQUIRE(::stat(file.c_str(), &info) == 0);
  CHECK((info.st_mode & 0777) == 0600);
  CHECK(load_or_create_secret(file).value() == first.value());
}

TEST_CASE("reading a missing secret does not create it") {
  caucus::test::temp_dir dir;
  const auto file = dir.path() / "token.key";
  const auto found = load_secret(file);
  CHECK(!found);
  CHECK(found.error().find("No such file") != std::string::npos);
  REQUIRE(initialise());
  const auto made = load_or_create_secret(file);
  CHECK(load_secret(file).value() == made.value());
}

TEST_CASE("a secret that others can read is refused") {
  REQUIRE(initialise());
  caucus::test::temp_dir dir;
  const auto file = dir.path() / "token.key";
  REQUIRE(load_or_create_secret(file));
  REQUIRE(::chmod(file.c_str(), 0644) == 0);
  const auto again = load_or_create_secret(file);
  CHECK(!again);
  CHECK(again.error().find("chmod 600") != std::string::npos);
}

TEST_CASE("a secret of the wrong length is refused") {
  caucus::test::temp_dir dir;
  const auto file = dir.path() / "token.key";
  std::ofstream{file} << "short";
  REQUIRE(::chmod(file.c_str(), 0600) == 0);
  CHECK_FALSE(load_or_create_secret(file));
}

TEST_CASE(
  "an activation link is valid for one name until it expires, and not for "
  "logging in") {
  token_authority authority{key_a};
  const user_id alice{"alice"};
  const auto activation = authority.issue_activation(alice, now + 5000, now);
  CHECK(authority.verify_activation(activation, alice, now) == errc::none);
  CHECK(authority.verify_activation(activation, user_id{"bob"}, now)
        == errc::bad_token);
  CHECK(authority.verify_activation(activation, alice, now + 5000)
        == errc::token_expired);
  CHECK(token_authority{key_b}.verify_activation(activation, alice, now)
        == errc::bad_token);
  claims who;
  CHECK(authority.verify(activation, now, who) == errc::bad_token);
  CHECK(authority.verify_admin(activation, now) == errc::forbidden);
  // A login token does not work as an activation link.
  const auto session = authority.issue({alice, now + 5000}, now);
  CHECK(authority.verify_activation(session, alice, now) == errc::bad_token);
  CHECK(authority.verify_activation({}, alice, now) == errc::bad_token);
}

TEST_CASE("refused tokens are counted by reason") {
  std::vector<std::string> said;
  const auto rejections = std::make_shared<token_rejections>(
    [&said](const token_rejection& rejection) {
      said.push_back(rejection.why);
    });
  const token_authority authority{key_a, nullptr, rejections};
  claims who;
  const auto good = authority.issue({user_id{"alice"}, now + 5000}, now);
  CHECK(authority.verify(good, now, who) == errc::none);
  CHECK(said.empty());
  (void)authority.verify("nonsense", now, who);
  (void)authority.verify(good, now + 5000, who);
  (void)token_authority{key_b, nullptr, rejections}.verify(good, now, who);
  (void)authority.verify(authority.issue_admin(now + 5000, now), now, who);
  (void)authority.verify_admin(good, now);
  CHECK(authority.reject(errc::bad_token) == errc::bad_token);
  CHECK(authority.reject(errc::forbidden) == errc::bad_token);
  CHECK(authority.reject(errc::user_not_found) == errc::bad_token);
  CHECK(authority.reject(errc::unavailable) == errc::unavailable);
  CHECK(rejections->count(token_fault::malformed) == 1);
  CHECK(rejections->count(token_fault::expired) == 1);
  CHECK(rejections->count(token_fault::signature) == 1);
  CHECK(rejections->count(token_fault::role) == 2);
  CHECK(rejections->count(token_fault::ended) == 1);
  CHECK(rejections->count(token_fault::owner) == 1);
  CHECK(rejections->count(token_fault::user) == 1);
  CHECK(said.size() == 8);
}

} // namespace token_test
