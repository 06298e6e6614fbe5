// Stamps `sync` and event feed cursors with the disk's write position, so that
// a single node can detect a rollback of its data directory.
#pragma once

#include "actors/services/services.hpp"
#include "cluster/rollback/disk_stamp.hpp"

namespace caucus {

/// Returns the disk write position to embed in a cursor, for rollback
/// detection. Call after reading the data that the cursor covers. Returns no
/// stamp in a multi-node cluster, where peers detect rollbacks.
[[nodiscard]] inline std::string cursor_stamp(const node_services& services) {
  const auto map = services.settings.map.get();
  if (!map || map->nodes.size() != 1)
    return {};
  return cluster::make_stamp(services.status.rollback);
}

} // namespace caucus
