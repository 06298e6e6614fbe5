// Decides which service keys may be added and removed, and when their last use
// is written down.
#include "cluster/key_rules.hpp"

#include "model/limits.hpp"
#include "support/codec.hpp"

#include <algorithm>

namespace caucus::cluster {

namespace {

std::string setting_of(const std::string& name) {
  return std::string{setting_key_prefix} + name;
}

} // namespace

set_setting store_key(const service_key& key) {
  return {setting_of(key.name), to_bytes(key), std::string{}};
}

set_setting remove_key(const std::string& name) {
  return {setting_of(name), {}, {}};
}

refusal judge_key(admin_op op, const service_key& key, const cluster_map& map) {
  const bool exists
    = std::ranges::count(map.keys, key.name, &service_key::name) > 0;
  if (op == admin_op::remove_key)
    return exists ? refusal{}
                  : refusal{errc::user_not_found, "there is no such key"};
  if (!valid_own_name(key.name))
    return {errc::bad_request, "a key's name consists of 1 to 64 of a-z 0-9 _ "
                               ". - and begins with a letter or a digit"};
  if (exists)
    return {errc::conflict,
            "there is already a key " + key.name + ": remove it first"};
  if (map.keys.size() >= limits::keys_max)
    return {errc::too_large, "a cluster has at most "
                               + std::to_string(limits::keys_max) + " keys"};
  return {};
}

std::optional<command> next_key_use(const cluster_map& map,
                                    const std::vector<service_key>& used,
                                    unix_ms now) {
  for (const auto& key : map.keys)
    for (const auto& report : used) {
      // The clock of the reporting node may be days ahead.
      const auto day = std::min(report.used_ms, day_of(now));
      if (report.hash != key.hash || day <= key.used_ms)
        continue;
      auto fresh = key;
      fresh.used_ms = day;
      return set_setting{setting_of(key.name), to_bytes(fresh), to_bytes(key)};
    }
  return std::nullopt;
}

} // namespace caucus::cluster
