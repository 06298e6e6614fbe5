// Decides whether the cursors of `sync` and of the event feed get a disk stamp.
#pragma once

#include "actors/services/services.hpp"
#include "cluster/rollback/disk_stamp.hpp"
#include "model/version.hpp"

namespace caucus {

/// Call it after reading what the cursor covers. Empty in a cluster, where the
/// peers detect a rollback, and while 1.0.0 may still get the cursor.
[[nodiscard]] inline std::string cursor_stamp(const node_services& services) {
  const auto map = services.settings.map.get();
  if (!map || map->nodes.size() != 1
      || services.settings.cluster_version() < version_1_1)
    return {};
  return cluster::make_stamp(services.status.rollback);
}

} // namespace caucus
