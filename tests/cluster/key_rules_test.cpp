// Tests when API keys may be added and removed, and how their last use is
// recorded.
#include "cluster/control_planner.hpp"
#include "cluster/key_rules.hpp"
#include "model/limits.hpp"
#include "support/codec.hpp"

#include <doctest/doctest.h>

namespace key_rules_test {

using namespace caucus;
using namespace caucus::cluster;

namespace {

constexpr unix_ms day = 86'400'000;

service_key key_of(const std::string& name) {
  return {name, user_role::service, "hash of " + name, 5, 0, 0};
}

cluster_map map_with(std::vector<service_key> keys) {
  cluster_map map;
  map.version = 1;
  map.keys = std::move(keys);
  return map;
}

errc code_for(admin_op op, const std::string& name, const cluster_map& map) {
  const auto no = validate_key_change(op, key_of(name), map);
  CHECK(no.text.empty() == (no.code == errc::none));
  return no.code;
}

} // namespace

TEST_CASE("a rotation keeps the old secret of rc.1 with its own expiry") {
  const std::string rc1_bytes{"\10\1a\2\1h\2\4\0", 9};
  service_key key;
  REQUIRE(from_bytes(rc1_bytes, key));
  const auto change = change_key(admin_op::rotate_key,
                                 {.name = "a", .hash = "new", .expires_ms = 9},
                                 map_with({key}));
  CHECK(change.before == rc1_bytes);
  service_key rotated;
  REQUIRE(from_bytes(change.value, rotated));
  CHECK(rotated == service_key{"a", key.role, "new", 1, 9, 0, {{"h", 2}}});
}

TEST_CASE("a retirement is recorded once release 1.2 is gone") {
  auto key = key_of("billing");
  key.old_secrets.push_back({"old"});
  auto map = map_with({key});
  for (const auto version : {version_1_2, version_1_3}) {
    map.format.version = version;
    service_key stored;
    REQUIRE(
      from_bytes(change_key(admin_op::retire_key, key, map).value, stored));
    CHECK(stored.is_valid_at(1, stable_hash(key.hash)));
    CHECK_FALSE(stored.is_valid_at(1, stable_hash("old")));
    CHECK(stored.is_valid_at(1, 0) == (version == version_1_2));
  }
}

TEST_CASE("a key can be added once, and removed if it exists") {
  const auto map = map_with({key_of("billing")});
  CHECK(code_for(admin_op::add_key, "shop", map) == errc::none);
  CHECK(code_for(admin_op::add_key, "billing", map) == errc::conflict);
  CHECK(code_for(admin_op::remove_key, "billing", map) == errc::none);
  CHECK(code_for(admin_op::remove_key, "shop", map) == errc::user_not_found);
}

TEST_CASE("the name of an API key must be a registrable user name") {
  for (const auto* name : {"", "Shop", "a b", "-a", "a/b", "ann@example.org"})
    CHECK(code_for(admin_op::add_key, name, {}) == errc::bad_request);
  CHECK(code_for(admin_op::add_key, std::string(64, 'a'), {}) == errc::none);
  CHECK(code_for(admin_op::add_key, std::string(65, 'a'), {})
        == errc::bad_request);
}

TEST_CASE("the number of keys is limited") {
  std::vector<service_key> keys;
  for (std::size_t i = 0; i < limits::keys_max; ++i)
    keys.push_back(key_of("k" + std::to_string(i)));
  CHECK(code_for(admin_op::add_key, "more", map_with(keys)) == errc::too_large);
  keys.pop_back();
  CHECK(code_for(admin_op::add_key, "more", map_with(keys)) == errc::none);
}

TEST_CASE("the last use of an API key is stored once a day") {
  auto key = key_of("billing");
  auto report = key;
  report.used_ms = 7 * day;
  const auto now = 7 * day + 1000;
  const auto next = next_key_use(map_with({key}), {report, report}, now);
  REQUIRE(next);
  const auto& change = get<set_setting>(*next);
  CHECK(change.name == "key/billing");
  CHECK(change.before == store_key(key).value);
  service_key written;
  REQUIRE(from_bytes(change.value, written));
  CHECK(written == report);
  CHECK_FALSE(next_key_use(map_with({written}), {report}, now));
}

TEST_CASE("a wrong clock cannot move the last use of a key into the future") {
  auto key = key_of("billing");
  auto report = key;
  report.used_ms = 9 * day;
  const auto now = 7 * day + 1000;
  const auto next = next_key_use(map_with({key}), {report}, now);
  REQUIRE(next);
  service_key written;
  REQUIRE(from_bytes(get<set_setting>(*next).value, written));
  CHECK(written.used_ms == 7 * day);
  CHECK_FALSE(next_key_use(map_with({written}), {report}, now + 1000));
}

TEST_CASE("the use of a key that was replaced does not count") {
  auto report = key_of("billing");
  report.used_ms = 7 * day;
  auto fresh = key_of("billing");
  fresh.hash = "another one";
  CHECK_FALSE(next_key_use(map_with({fresh}), {report}, 8 * day));
  CHECK_FALSE(next_key_use(map_with({}), {report}, 8 * day));
}

} // namespace key_rules_test
