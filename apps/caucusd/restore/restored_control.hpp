// What a new cluster takes over from the old one's control group. The rest is
// about nodes that it does not have.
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

/// Reads the chosen copy of the control group. Nodes without a replica keep the
/// map too, so the newest map of all sources wins. Throws std::runtime_error.
[[nodiscard]] restored_control read_control(const restore_plan& plan);

/// Appends commands to the new control group's first entry. The node applies
/// them when it starts. Leaves out the keys that the shards of `db` know as
/// revoked, and their webhooks. Throws std::runtime_error.
void write_control(restored_control control, storage::database& db);

} // namespace caucus::node
