// Finds the cluster of a node that has none.
#pragma once

#include "actors/messages/cluster_messages.hpp"
#include "apps/caucusd/bootstrap/neighbours.hpp"
#include "apps/caucusd/config/config.hpp"
#include "apps/caucusd/data_folder/identity.hpp"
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
  /// Gets one line for people: what the node waits for, and whom it has found.
  std::function<void(std::string)> on_status;
};

/// Blocks until a cluster admits this node. Empty: the node must found the
/// cluster of its own vote instead. Throws if the process must stop, or if the
/// node can never be admitted.
[[nodiscard]] std::optional<join_answer> search_cluster(search_deps deps);

/// For a node that has a cluster, before it serves. Throws if it meets its
/// duplicate or a member that it does not know, or if it `was_single` and meets
/// another cluster. Only a node that is about to grow listens, for
/// limits::discovery_listen_time.
void refuse_rivals(neighbours& others, const identity& self,
                   const cluster_config& options);

} // namespace caucus::node
