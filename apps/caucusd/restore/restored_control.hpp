// The cluster-wide state that a restored cluster inherits, such as settings,
// API keys and webhooks. State about the old cluster's nodes is dropped.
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
  std::string lineage{};             // see `backups::setting_lineage`
  std::vector<std::string> losses{}; // from damage to the control group
};

/// Reads the cluster-wide state from the restore source that `plan` selected.
/// Every node caches part of it (the cluster map), so the newest map among all
/// sources is used. Throws std::runtime_error.
[[nodiscard]] restored_control read_control(const restore_plan& plan);

/// Appends the cluster-wide state to the new cluster's metadata Raft log, to be
/// applied at startup. Omits API keys that the shards in `db` record as
/// revoked, and their webhooks. Throws std::runtime_error.
void write_control(restored_control control, storage::database& db);

} // namespace caucus::node
