// Finds or bootstraps a cluster for a new node.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "apps/caucusd/bootstrap/neighbours.hpp"
#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "cluster/bootstrap/bootstrap.hpp"

#include <filesystem>
#include <functional>
#include <optional>
#include <string>

namespace caucus::node {

struct search_deps {
  caf::actor_system& system;
  neighbours& others;
  cluster::bootstrap bootstrap;
  std::filesystem::path data;
  /// Whether the process must stop.
  std::function<bool()> stopped;
  /// Receives a human-readable status line: what the node is waiting for, and
  /// which nodes it has found.
  std::function<void(std::string)> on_status;
};

/// Blocks until a cluster admits this node. Returns nothing if the node must
/// instead bootstrap a new cluster, as agreed in the new nodes' vote. Throws on
/// shutdown, or if the node is rejected permanently.
[[nodiscard]] std::optional<join_response> search_cluster(search_deps deps);

/// A split-brain check at startup, for a node that already has a cluster.
/// Throws if another process runs a copy of this data directory, if the cluster
/// has a member unknown to this node, or if this node last ran without a
/// cluster port and another cluster has the same name. Searching for other
/// clusters takes limits::discovery_listen_time, and happens only if a
/// single-node cluster is about to grow.
void reject_name_conflict(neighbours& others, const identity& self,
                          const cluster_config& options);

} // namespace caucus::node
