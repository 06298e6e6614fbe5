// Updates and queries the record of what API keys did to an account.
#include "model/accounts/key_grant.hpp"

#include "model/conversations/message.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Whether `grant` records that an API key issued tokens, all of which have
/// expired by now. Allows one extra day for clock skew between nodes.
bool covers_only_expired(const key_grant& grant, unix_ms now) {
  constexpr auto life = in_ms(limits::token_grant_time + limits::token_lifetime
                              + std::chrono::days{1});
  return grant.kind == grant_kind::tokens && now - grant.at_ms > life;
}

} // namespace

std::string_view to_string(grant_kind kind) noexcept {
  return name_in({"claim", "tokens", "password", "role", "enabled", "device",
                  "reset", "email"},
                 kind);
}

bool has_key(const key_list& keys, std::string_view name) {
  return std::ranges::count(keys, name, &key_ref::name) > 0;
}

void merge_keys(key_list& list, const key_list& more) {
  for (const auto& key : more)
    if (std::ranges::count(list, key) == 0)
      list.push_back(key);
}

bool has_grant(const key_grants& grants, std::string_view key,
               grant_kind kind) {
  return std::ranges::any_of(grants, [&](const key_grant& grant) {
    return grant.kind == kind && grant.key.name == key;
  });
}

key_list keys_behind_rights(const key_grants& grants) {
  key_list keys;
  for (const auto& grant : grants)
    if (grant.kind != grant_kind::claim && grant.kind != grant_kind::device
        && grant.kind != grant_kind::reset && grant.kind != grant_kind::email)
      merge_keys(keys, {grant.key});
  return keys;
}

key_list keys_behind_login(const key_grants& grants, unix_ms now) {
  key_list keys;
  for (const auto& grant : grants)
    if (grant.kind == grant_kind::password
        || (grant.kind == grant_kind::tokens
            && !covers_only_expired(grant, now)))
      merge_keys(keys, {grant.key});
  return keys;
}

bool covers_token(const key_grants& grants, const key_list& keys, unix_ms now) {
  const auto is_covered = [&](const key_ref& key) {
    return std::ranges::any_of(grants, [&](const key_grant& grant) {
      return grant.kind == grant_kind::tokens && grant.key == key
             && now - grant.at_ms < in_ms(limits::token_grant_time);
    });
  };
  return !keys.empty() && std::ranges::all_of(keys, is_covered);
}

bool add_grants(key_grants& grants, const key_list& keys, grant_kind kind,
                unix_ms now, const std::string& device) {
  for (const auto& key : keys) {
    const auto same = std::ranges::find_if(grants, [&](const key_grant& grant) {
      return grant.key == key && grant.kind == kind && grant.device == device;
    });
    if (same == grants.end())
      grants.push_back({key, kind, device, now});
    else
      same->at_ms = std::max(same->at_ms, now);
  }
  // Prune the records of expired tokens only when the list is full. Otherwise a
  // clock that is weeks ahead would erase the record of tokens that are still
  // valid.
  if (grants.size() > limits::key_grants_max)
    std::erase_if(grants, [now](const key_grant& grant) {
      return covers_only_expired(grant, now);
    });
  return grants.size() <= limits::key_grants_max;
}

void erase_grants(key_grants& grants, grant_kind kind) {
  std::erase_if(grants,
                [kind](const key_grant& grant) { return grant.kind == kind; });
}

} // namespace caucus
