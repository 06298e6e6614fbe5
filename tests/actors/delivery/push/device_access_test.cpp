// Tests every kind of device owner against every combination of the events that
// end a credential.
#include "actors/delivery/push/device_access.hpp"
#include "support/codec.hpp"

#include <doctest/doctest.h>

namespace device_access_test {

using namespace caucus;
using enum access_state;
using outbound::notice_type;

namespace {

constexpr unix_ms day = in_ms(std::chrono::days{1});
constexpr unix_ms start = 100 * day; // the registration, and `upgrade finish`
constexpr unix_ms signing_key = 50 * day; // from an earlier forced rotation
const key_ref shop{"shop", 60 * day};

enum event : unsigned {
  idle = 1 << 0, // for longer than a session or a lease lasts
  max_age_set = 1 << 1,
  signing_key_expired = 1 << 2, // after a routine rotation
  forced_rotation = 1 << 3,
  api_key_rotated = 1 << 4,
  api_key_expired = 1 << 5,
  api_key_removed = 1 << 6,
  api_key_replaced = 1 << 7, // by a new key with the same name
  api_key_retired = 1 << 8,  // after a rotation
  combinations = 1 << 9,
};

device_rules rules_after(unsigned events) {
  cluster_map map{.device_leases_start_ms = start};
  service_key key{.name = shop.name, .created_ms = shop.created_ms};
  key.expires_ms = events & api_key_expired ? start + day : 0;
  if (events & api_key_rotated)
    key.old_secrets.push_back({std::exchange(key.hash, "new"), key.expires_ms});
  if (events & api_key_retired) {
    key.hash = "new";
    key.old_secrets.clear();
    key.has_retired = true;
  }
  if (events & api_key_replaced)
    key.created_ms = start + day;
  if (!(events & api_key_removed))
    map.keys.push_back(key);
  const auto rotated_by = [events](unsigned causes) {
    return events & causes ? start + day : signing_key;
  };
  return {.now_ms = start + (events & idle ? 30 * day : 30 * day - 1),
          .lease = std::chrono::days{30},
          .session_max_age = std::chrono::days{events & max_age_set ? 1 : 0},
          .first_unrevoked_key = rotated_by(forced_rotation),
          .first_valid_key = rotated_by(forced_rotation | signing_key_expired),
          .map = std::make_shared<cluster_map>(map)};
}

/// No other event may affect the device.
struct promise {
  unsigned revoked_by;
  unsigned expired_by;
  access_state when_expired;
};

constexpr promise of_session{
  forced_rotation, idle | max_age_set | signing_key_expired, session_expired};
constexpr promise of_token{forced_rotation, idle, lease_expired};
constexpr promise of_jwt{0, idle, lease_expired};
constexpr promise of_api_key{api_key_removed | api_key_replaced
                               | api_key_retired,
                             api_key_expired, suspended};

push_device phone(std::optional<device_owner> owner,
                  std::uint64_t session = 0) {
  return {.device = "phone", .session = session, .owner = std::move(owner)};
}

} // namespace

TEST_CASE("only the end of its own credential affects a device") {
  const device_owner token{.key_id = signing_key, .renewed_ms = start};
  const key_grant registered{shop, grant_kind::device, "phone"};
  const key_grant issued_tokens{shop, grant_kind::tokens};
  user_sessions sessions{{{{1, start, start, start + 30 * day}},
                          {{2, start, start, start + 30 * day}}}};
  sessions.all[0].session.key_id = signing_key;
  const struct {
    std::string name;
    promise expected;
    push_device device;
    key_grants grants{};
  } owners[] = {
    {"session", of_session, phone(token, 1)},
    {"backend token", of_token, phone(token), {registered, issued_tokens}},
    {"JWT", of_jwt, phone(device_owner{.renewed_ms = start})},
    {"API key",
     of_api_key,
     phone(device_owner{.api_key = shop, .token = stable_hash("")}),
     {issued_tokens}},
    {"session of 1.1", of_session, phone({}, 1)},
    {"session of 1.0", of_session, phone({}, 2)},
    {"API key of 1.1", of_api_key, phone({}), {registered}},
    {"API key of 1.1, before the first token",
     of_api_key,
     phone({}),
     {registered, {shop, grant_kind::claim, "", 1}, issued_tokens}},
    {"key or token of 1.1", of_token, phone({}), {issued_tokens, registered}},
    {"unknown", of_token, phone({})}};
  for (const auto& owner : owners)
    for (unsigned events = 0; events < combinations; ++events) {
      CAPTURE(owner.name);
      CAPTURE(events);
      const auto& rule = owner.expected;
      const auto expected = events & rule.revoked_by   ? revoked
                            : events & rule.expired_by ? rule.when_expired
                                                       : valid;
      REQUIRE(
        rules_after(events).check(owner.device, sessions, owner.grants).state
        == expected);
    }
}

TEST_CASE("activity extends an old device's lease, but cannot undo a forced "
          "rotation") {
  const auto active
    = phone(device_owner{.renewed_ms = start + 2 * day, .is_unknown = true});
  CHECK(rules_after(idle).check(active, {}, {}).state == valid);
  CHECK(rules_after(forced_rotation).check(active, {}, {}).state == revoked);
}

TEST_CASE(
  "a new token.key revokes the devices of tokens that the old one signed") {
  auto rules = rules_after(0);
  rules.key_ring = 1;
  device_owner owner{.renewed_ms = start};
  CHECK(rules.check(phone(owner), {}, {}).state == valid);
  owner.key_id = signing_key;
  CHECK(rules.check(phone(owner), {}, {}).state == revoked);
}

TEST_CASE("a cluster map that may be stale removes no device") {
  auto rules = rules_after(api_key_removed);
  const key_ref fresh{"shop", rules.now_ms - 1};
  CHECK(rules.check(phone(device_owner{fresh}), {}, {}).state == suspended);
  rules.is_map_current = false;
  CHECK(rules.check(phone(device_owner{shop}), {}, {}).state == suspended);
}

TEST_CASE("a key's new secret keeps its devices, even if the map is stale") {
  auto rules = rules_after(api_key_retired);
  device_owner owner{.api_key = shop, .token = stable_hash("new")};
  CHECK(rules.check(phone(owner), {}, {}).state == valid);
  owner.token = stable_hash("newer");
  owner.renewed_ms = rules.now_ms;
  CHECK(rules.check(phone(owner), {}, {}).state == suspended);
}

TEST_CASE("without a valid credential, a notice names only its recipient") {
  outbound::notice notice{.user = user_id{"bob"},
                          .conv = conv_id{"g:1"},
                          .title = "Tea",
                          .from = user_id{"ann"},
                          .unread = 2,
                          .preview = {"secret"}};
  for (const auto state : {lease_expired, session_expired, suspended, revoked})
    for (const auto type :
         {notice_type::message, notice_type::clear, notice_type::test}) {
      notice.type = type;
      const auto sent = device_access{state}.filter(notice);
      REQUIRE(sent.has_value()
              == (state < suspended && type != notice_type::clear));
      if (sent)
        CHECK(to_bytes(*sent)
              == to_bytes(
                outbound::notice{.user = notice.user, .type = sent->type}));
    }
}

} // namespace device_access_test
