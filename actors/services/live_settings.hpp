// The settings, the map and the version that the cluster has agreed on.
#pragma once

#include "actors/messages/cluster_messages.hpp"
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

  /// The map's format, without a lock.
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

/// `get()` returns the server's settings. They change while messages flow, so
/// read them again for each decision. Thread safe.
struct live_settings : synchronized<server_settings> {
  program_format program = this_program(); // constant
  /// The data folder's cluster version, for the time before the first map. It
  /// is lower than the program's after the restore of an older backup.
  /// Constant.
  version_number folder_version = UINT8_MAX;
  synchronized<welcome_settings> welcome;
  published_map map;
  /// The end of limits::map_lease. 0: the node has not heard the leading
  /// controller since its start.
  std::atomic<mono_ms> map_lease_end{INT64_MAX};

  /// Nothing of a higher version may be stored or sent. A cluster that has no
  /// version yet is only this node.
  [[nodiscard]] version_number cluster_version() const noexcept {
    const auto known = map.format().version;
    return known != 0 ? known : std::min(folder_version, program.highest);
  }

  /// False: the node may have missed a change. Ask before `get()`.
  [[nodiscard]] bool are_current(mono_ms time) const noexcept {
    return time < map_lease_end;
  }

  /// Requires nothing during an upgrade, because nobody could enroll.
  [[nodiscard]] second_factor_rule second_factor() const noexcept {
    return cluster_version() < version_1_0 ? second_factor_rule::optional
                                           : get().second_factor;
  }

  /// A node of 1.0.0 keeps old signing keys for only limits::token_lifetime. So
  /// no token may last longer during an upgrade.
  [[nodiscard]] std::chrono::seconds session_lifetime() const noexcept {
    const auto chosen = get().session_lifetime;
    return cluster_version() < version_1_1
             ? std::min<std::chrono::seconds>(chosen, limits::token_lifetime)
             : chosen;
  }

  [[nodiscard]] bool has_search() const noexcept { return get().has_search; }
};

} // namespace caucus
