// Decides what a push device may receive, from the credential that registered
// the device (decision 0016).
#pragma once

#include "model/accounts/sessions.hpp"
#include "model/cluster/cluster.hpp"
#include "model/conversations/message.hpp"
#include "net/outbound/notice.hpp"

namespace caucus {

enum class access_state : std::uint8_t {
  valid,
  lease_expired,   // receives notifications without content
  session_expired, // receives one request to log in, and is then removed
  suspended,       // receives nothing, but its API key may yet become valid
  revoked,         // receives nothing, and is removed
};

struct device_access {
  access_state state = access_state::revoked;
  unix_ms expires_ms = 0; // the end of the session or the lease, if any
  std::string api_key{};  // the name of the device's API key, if any

  [[nodiscard]] bool receives_pushes() const noexcept {
    return state != access_state::suspended && state != access_state::revoked;
  }

  /// Returns what the device receives in place of `notice`, if anything.
  [[nodiscard]] std::optional<outbound::notice>
  filter(outbound::notice notice) const;
};

/// What ends a credential without a write to its user's shard: time, and
/// changes to the cluster's keys. Revocations in that shard, such as a logout,
/// delete the devices instead.
struct device_rules {
  unix_ms now_ms = 0;
  std::chrono::seconds lease{};
  std::chrono::seconds session_max_age{};
  session_cutoffs cutoffs{};
  bool is_sso_account = false;
  std::uint64_t key_ring = 0; // `auth::key_ring::fingerprint`
  /// Signing keys with a lower id were revoked by a forced rotation.
  unix_ms first_unrevoked_key = 0;
  /// Signing keys with a lower id were revoked, or have expired.
  unix_ms first_valid_key = 0;
  std::shared_ptr<const cluster_map> map{}; // never null
  bool is_map_current = true;

  /// Checks a device of the user who has these sessions and grants.
  [[nodiscard]] device_access check(const push_device& device,
                                    const user_sessions& sessions,
                                    const key_grants& grants) const;

private:
  [[nodiscard]] device_access check_session(const session_info& session) const;
  [[nodiscard]] device_access check_api_key(const device_owner& owner) const;
  [[nodiscard]] device_access check_lease(const device_owner& owner) const;
};

} // namespace caucus
