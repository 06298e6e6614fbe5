// Tests API keys on one node: which are accepted, and how their use is
// recorded.
#include "auth/key_registry.hpp"
#include "auth/token.hpp"

#include <doctest/doctest.h>

namespace key_registry_test {

using namespace caucus;
using namespace caucus::auth;

namespace {

constexpr unix_ms day = 86'400'000;
constexpr unix_ms now = 20'000 * day + 5;

service_key key_of(const char* name, const std::string& text,
                   user_role role = user_role::service) {
  return {name, role, hash_of_key(text), now - 10, 0, 0};
}

struct one_key {
  one_key() { CHECK(registry->take({key}).empty()); }

  errc find(std::string_view text, unix_ms at = now) {
    return registry->find(text, at, found);
  }

  const std::string text = new_key();
  service_key key = key_of("billing", text);
  service_key found;
  std::shared_ptr<key_registry> registry = std::make_shared<key_registry>();
};

} // namespace

TEST_CASE("a new key has 43 random letters, and its hash 32 bytes") {
  const auto one = new_key();
  CHECK(one.starts_with("ck_"));
  CHECK(one.size() == 46);
  CHECK(one.find_first_of("+/=") == std::string::npos);
  CHECK(new_key() != one);
  CHECK(hash_of_key(one).size() == 32);
  // The first bytes of SHA-256("abc") are in FIPS 180-4.
  CHECK(hash_of_key("abc").substr(0, 4) == "\xba\x78\x16\xbf");
}

TEST_CASE_FIXTURE(one_key, "only the exact text of a key is accepted") {
  CHECK(find(text) == errc::none);
  CHECK(found.name == "billing");
  auto other = text;
  other.back() = other.back() == 'A' ? 'B' : 'A';
  for (const auto& wrong :
       {other, text + 'A', text.substr(0, 45), std::string{"ck_"}, key.hash})
    CHECK(find(wrong) == errc::bad_token);
}

TEST_CASE_FIXTURE(one_key, "a key without a hash accepts no text") {
  key.hash.clear();
  (void)registry->take({key});
  CHECK(find("") == errc::bad_token);
  CHECK(find(text) == errc::bad_token);
}

TEST_CASE_FIXTURE(one_key, "a key is valid until it expires") {
  key.expires_ms = now + 5000;
  (void)registry->take({key});
  CHECK(find(text, now + 4999) == errc::none);
  CHECK(find(text, now + 5000) == errc::token_expired);
}

TEST_CASE_FIXTURE(
  one_key,
  "a newer cluster map yields the API keys whose connections must close") {
  auto used = key;
  used.used_ms = day;
  CHECK(registry->take({used}).empty());
  const auto next = key_of("billing", new_key());
  const auto gone = registry->take({next, key_of("shop", new_key())});
  REQUIRE(gone.size() == 1);
  CHECK(gone[0].hash == key.hash);
  CHECK(find(text) == errc::bad_token);
  const auto rule = revocation_rule_for({gone[0]});
  CHECK_FALSE(rule.may_allow(facts_of(key)));
  CHECK(rule.may_allow(facts_of(next)));
  CHECK(registry->take({}).size() == 2);
}

TEST_CASE_FIXTURE(one_key, "the day of the last use is reported until the map "
                           "has it") {
  CHECK(registry->used().empty());
  (void)find("ck_wrong");
  CHECK(registry->used().empty());
  (void)find(text);
  REQUIRE(registry->used().size() == 1);
  CHECK(registry->used()[0].hash == key.hash);
  CHECK(registry->used()[0].used_ms == 20'000 * day);
  key.used_ms = 20'000 * day;
  CHECK(registry->take({key}).empty());
  CHECK(registry->used().empty());
  (void)find(text, now + 1000); // the same day
  CHECK(registry->used().empty());
  (void)find(text, now + day);
  CHECK(registry->used().size() == 1);
  (void)registry->take({});
  CHECK(registry->used().empty());
}

TEST_CASE_FIXTURE(one_key,
                  "an API key authenticates the user with the key's name") {
  const auto rejections = std::make_shared<token_rejections>();
  const token_authority authority{std::string(32, 'a'), nullptr, rejections,
                                  registry};
  claims who;
  REQUIRE(authority.verify(text, now, who) == errc::none);
  CHECK(who.user == user_id{"billing"});
  CHECK(who.role == user_role::service);
  CHECK(who.token == facts_of(key));
  CHECK(who.token.issuer == key_issuer());
  CHECK(who.expires_ms > now + 3000 * day);
  CHECK(authority.verify("ck_wrong", now, who) == errc::bad_token);
  CHECK(rejections->count(token_fault::key) == 1);
  key.expires_ms = now;
  (void)registry->take({key});
  CHECK(authority.verify(text, now, who) == errc::token_expired);
  CHECK(rejections->count(token_fault::expired) == 1);
  const token_authority without{std::string(32, 'a')};
  CHECK(without.verify(text, now, who) == errc::bad_token);
}

TEST_CASE_FIXTURE(one_key,
                  "only an API key with the role admin has operator access") {
  const auto boss = new_key();
  (void)registry->take({key, key_of("boss", boss, user_role::admin)});
  const auto rejections = std::make_shared<token_rejections>();
  const token_authority authority{std::string(32, 'a'), nullptr, rejections,
                                  registry};
  CHECK(authority.verify_admin(boss, now) == errc::none);
  CHECK(authority.verify_admin(text, now) == errc::forbidden);
  CHECK(rejections->count(token_fault::role) == 1);
  CHECK(authority.verify_admin("ck_wrong", now) == errc::bad_token);
}

TEST_CASE_FIXTURE(one_key,
                  "no other token authenticates the user of an API key") {
  token_rule rule;
  rule.issuer = key_issuer();
  CHECK(rule.allows(facts_of(key)));
  CHECK_FALSE(rule.allows({1, 0, now, 0}));
  CHECK_FALSE(rule.allows({1, 0, now, issuer_hash("caucus")}));
}

} // namespace key_registry_test
