// The current cluster-wide settings, cluster map and cluster version.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "actors/services/pause_tracker.hpp"
#include "model/accounts/issuer_settings.hpp"
#include "model/settings/server_settings.hpp"
#include "model/version.hpp"
#include "support/synchronized.hpp"

#include <algorithm>
#include <atomic>

namespace caucus {

/// The newest cluster map, for any thread. The controller sets it.
class published_map {
public:
  /// Null if there is no map yet.
  [[nodiscard]] std::shared_ptr<const cluster_map> get() const {
    std::lock_guard lock{mutex_};
    return map_;
  }

  /// Returns the cluster version and shard count, without taking the lock.
  [[nodiscard]] cluster_format format() const noexcept { return format_; }

  void put(cluster_map map) {
    std::lock_guard lock{mutex_};
    format_ = map.format;
    map_ = std::make_shared<const cluster_map>(std::move(map));
  }

private:
  mutable std::mutex mutex_;
  std::shared_ptr<const cluster_map> map_; // guarded by mutex_
  std::atomic<cluster_format> format_{};
};

/// `get()` returns the server settings. They can change at any time, so do not
/// cache them. Thread safe.
struct live_settings : synchronized<server_settings> {
  program_format program = this_program(); // constant
  /// The data directory's cluster version, used until the first cluster map
  /// arrives. Lower than the binary's version after an older backup is
  /// restored. Constant.
  version_number directory_version = UINT8_MAX;
  synchronized<welcome_settings> welcome;
  synchronized<issuer_settings> issuers;
  synchronized<mail_settings> mail;
  published_map map;
  /// When the cluster map becomes stale (see limits::map_lease). 0 if the node
  /// has had no contact with the leading controller since startup.
  std::atomic<mono_ms> map_lease_end{INT64_MAX};
  pause_tracker pauses; // the controller writes it

  /// The highest format version that may be stored or sent. During bootstrap, a
  /// cluster has no version yet and consists of only this node, so the local
  /// version applies. Never below `program.lowest`: a node with older data
  /// links only to its own release, and the controller raises the cluster.
  [[nodiscard]] version_number cluster_version() const noexcept {
    const auto known = map.format().version;
    return std::max(program.lowest,
                    known != 0 ? known
                               : std::min(directory_version, program.highest));
  }

  /// False if the node may have missed a settings change. Check before `get()`.
  [[nodiscard]] bool are_current(mono_ms time) const noexcept {
    return time < map_lease_end;
  }

  /// False after a restart or a pause, until this node has learnt which keys
  /// were revoked meanwhile.
  [[nodiscard]] bool knows_keys(mono_ms time) const {
    return map_lease_end != 0 && pauses.trusts_map(time);
  }

  [[nodiscard]] two_factor_rule two_factor() const noexcept {
    return get().two_factor;
  }

  [[nodiscard]] std::chrono::seconds session_lifetime() const noexcept {
    return get().session_lifetime;
  }

  /// The default notification level for the user's groups: the user's own
  /// choice, or else the server's default. `std::nullopt` means `all`.
  [[nodiscard]] std::optional<default_level>
  default_level_of(const user_row& user) const {
    if (user.groups)
      return user.groups;
    const auto level = get().group_level;
    if (level == server_default_level::all)
      return std::nullopt;
    return default_level{.level = notify_level::mentions,
                         .is_team_only = level == server_default_level::team};
  }

  [[nodiscard]] bool has_search() const noexcept { return get().has_search; }
};

} // namespace caucus
