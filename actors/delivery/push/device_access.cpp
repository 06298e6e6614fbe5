// Decides what a push device may receive.
#include "actors/delivery/push/device_access.hpp"

#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Returns the API key that registered a device under release 1.1, if that is
/// certain. A device grant also names a key that only let the user log in, but
/// such a key has left another grant.
std::optional<key_ref> infer_api_key(const push_device& device,
                                     const key_grants& grants,
                                     const cluster_map& map) {
  const auto grant
    = std::ranges::find(grants, device.device, &key_grant::device);
  if (grant == grants.end())
    return std::nullopt;
  const auto claim
    = std::ranges::find(grants, grant_kind::claim, &key_grant::kind);
  const bool predates_logins
    = claim != grants.end() && grant->at_ms < claim->at_ms;
  if (!predates_logins && has_key(keys_behind_rights(grants), grant->key.name))
    return std::nullopt;
  // Under 1.1, devices survived when a key was removed and added again.
  for (const auto& key : map.keys)
    if (key.name == grant->key.name
        && (map.device_leases_start_ms == 0
            || key.created_ms < map.device_leases_start_ms))
      return key_ref{key.name, key.created_ms};
  return grant->key;
}

} // namespace

std::optional<outbound::notice>
device_access::filter(outbound::notice notice) const {
  using outbound::notice_type;
  if (state == access_state::valid)
    return notice;
  if (!receives_pushes() || notice.type == notice_type::clear)
    return std::nullopt;
  if (state == access_state::session_expired)
    notice.type = notice_type::login_required;
  else if (notice.type == notice_type::message)
    notice.type = notice_type::redacted;
  // Build a new notice, so that a field that is added later cannot leak.
  return outbound::notice{.user = notice.user, .type = notice.type};
}

device_access device_rules::check(const push_device& device,
                                  const user_sessions& sessions,
                                  const key_grants& grants) const {
  auto owner = device.owner.value_or(device_owner{.is_unknown = true});
  if (owner.key_id
      && (owner.key_ring != key_ring || *owner.key_id < first_unrevoked_key))
    return {access_state::revoked};
  if (device.session != 0) {
    for (const auto& listed : sessions.all)
      if (listed.session.id == device.session)
        return check_session(listed.session);
    return {access_state::revoked};
  }
  if (owner.is_unknown)
    owner.api_key = infer_api_key(device, grants, *map);
  return owner.api_key ? check_api_key(owner) : check_lease(owner);
}

device_access device_rules::check_session(const session_info& session) const {
  // 1.0.0 recorded no signing key. A key's id is its creation time.
  const auto key_id = session.key_id.value_or(session.renewed_ms);
  if (key_id < first_unrevoked_key)
    return {access_state::revoked};
  const auto end = key_id < first_valid_key
                       || (is_sso_account
                           && is_sso_session_ended(session.renewed_ms,
                                                   cutoffs.sso_ms_at(now_ms)))
                     ? std::min(session.expires_ms, now_ms)
                     : session_expiry(session.expires_ms, session.renewed_ms,
                                      session_max_age, cutoffs);
  return {now_ms < end ? access_state::valid : access_state::session_expired,
          end};
}

device_access device_rules::check_api_key(const device_owner& owner) const {
  const auto& [name, created_ms] = *owner.api_key;
  // What is missing from this node's cluster map may be too new for it.
  const auto missing_since = [this](unix_ms known_ms) {
    const bool is_gone
      = is_map_current
        && now_ms - known_ms > in_ms(limits::api_key_spread_time);
    return device_access{is_gone ? access_state::revoked
                                 : access_state::suspended};
  };
  const auto key = std::ranges::find(map->keys, name, &service_key::name);
  // A rotation keeps `created_ms`. A new key that reuses the name of a removed
  // key must not revive that key's devices.
  if (key == map->keys.end() || key->created_ms != created_ms)
    return missing_since(created_ms);
  const auto secret = owner.is_unknown ? 0 : owner.token;
  if (!key->has_secret(secret)) // `renewed_ms` is rounded down to a minute
    return missing_since(owner.renewed_ms + in_ms(std::chrono::minutes{1}));
  if (!key->is_valid_at(now_ms, secret))
    return {access_state::suspended};
  return {.state = access_state::valid, .api_key = name};
}

device_access device_rules::check_lease(const device_owner& owner) const {
  auto start = owner.renewed_ms;
  if (owner.is_unknown) {
    if (map->device_leases_start_ms == 0) // the upgrade is not finished
      return {access_state::valid};
    if (map->device_leases_start_ms < first_unrevoked_key)
      return {access_state::revoked};
    start = std::max(start, map->device_leases_start_ms);
  }
  const auto end = start + in_ms(lease);
  return {now_ms < end ? access_state::valid : access_state::lease_expired,
          end};
}

} // namespace caucus
