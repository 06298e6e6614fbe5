// The control group state that a restored cluster inherits. State about the old
// cluster's nodes is dropped.
#pragma once

#include "apps/caucusd/restore/restore_plan.hpp"
#include "model/cluster/cluster.hpp"
#include "model/integrations/webhook.hpp"
#include "storage/rocks/database.hpp"

#include <map>
#include <string>
#include <vector>

namespace caucus::node {

struct restored_control {
  cluster_map map{};
  std::vector<webhook> webhooks{};
  std::map<std::string, webhook_progress> progress{}; // by name
};

/// Reads the control group from the selected source. Every node caches the
/// cluster map, so the newest map among all sources is used. Throws
/// std::runtime_error.
[[nodiscard]] restored_control read_control(const restore_plan& plan);

/// Appends the state to the new control group's Raft log, to be applied at
/// startup. Omits API keys that the shards in `db` record as revoked, and their
/// webhooks. Throws std::runtime_error.
void write_control(restored_control control, storage::database& db);

} // namespace caucus::node
