// The controller actor, which manages cluster membership and shard placement.
#pragma once

#include "actors/runtime/fatal.hpp"
#include "actors/services/services.hpp"
#include "auth/key_registry.hpp"
#include "cluster/control_planner.hpp"
#include "support/expected.hpp"

#include <functional>

namespace caucus {

struct controller_deps {
  services_ptr services;
  cluster_id cluster;
  std::string cluster_name;
  /// Returns this node's current addresses.
  std::function<cluster::node_address()> address;
  /// The random id with which this node joined (`join_request::attempt`). It is
  /// stored in the data directory, and proves the node's identity.
  std::uint64_t attempt = 0;
  /// The high-water mark for message ids at startup. New nodes inherit it.
  unix_ms high_water_mark_ms = 0;
  /// The cluster map persisted by the previous run. Version 0 if there is none.
  cluster_map kept;
  /// Persists a cluster map. Blocks.
  std::function<expected<void>(const cluster_map&)> keep;
  /// Writes the token signing keys to `token.key`. Blocks.
  std::function<expected<void>(const std::string&)> keep_token_keys;
  /// Optional. Called when `auth::key_ring::root` has changed.
  std::function<void()> on_new_root_key;
  /// The number of client connections now. Thread safe.
  std::function<std::uint32_t()> connections;
  /// Called with each status report of this node and the current cluster map.
  /// May be null.
  std::function<void(const node_report&, const cluster_map&)> on_report;
  link_manager_actor link_manager; // null without a cluster port
  dialer_actor dialer;             // null without a cluster port
  /// Runs peer discovery, to find nodes whose address has changed. May be null.
  std::function<std::vector<std::string>()> addresses;
  /// Called when the disk failed, or holds another cluster's metadata.
  fatal_handler fatal;
  /// Called once when this node was removed from the cluster: the node must
  /// stop. Thread safe.
  std::function<void()> on_removed;
  /// Called once when this binary is no longer compatible with the cluster: the
  /// node must stop. Thread safe.
  std::function<void(const std::string& reason)> on_incompatible;
  /// Updated with the API keys from each new cluster map.
  std::shared_ptr<auth::key_registry> keys
    = std::make_shared<auth::key_registry>();
  /// Returns the file store's status as seen by this node. Thread safe.
  std::function<std::optional<store_report>()> files
    = [] { return std::nullopt; };
  /// Called with each new cluster map. Must apply its settings before
  /// returning.
  std::function<void(const cluster_map&)> on_map = [](const cluster_map&) {};
  /// Returns the server settings given to this node as startup options.
  std::function<setting_rows()> options = [] { return setting_rows{}; };
  /// Computes the cluster-wide settings to store (`control_facts::settings`)
  /// from the startup options of all nodes.
  std::function<std::string(const std::map<node_id, setting_rows>&)>
    find_settings = [](const auto&) { return std::string{}; };
  /// Returns this node's activity counters since startup. Null disables
  /// sampling.
  std::function<cluster::activity_sample()> activity_totals;
  /// Called with the usage statistics of all nodes, including this one.
  std::function<void(const cluster::activity_sample&)> on_activity
    = [](const cluster::activity_sample&) {};
};

/// Spawns this node's controller. The leading controller runs on the leader of
/// the metadata Raft group (the control group). It commits the changes chosen
/// by cluster/control_planner, admits nodes, runs admin requests and publishes
/// the cluster map. The other controllers store the latest map, and send their
/// requests and status reports to the leader. Every controller disconnects
/// clients while its node is draining.
///
/// The actor lives as long as the node. It starts work on the first tick, which
/// the node sends once `services` is initialised. It has a dedicated thread,
/// because persisting the map blocks.
controller_actor spawn_controller(caf::actor_system& system,
                                  controller_deps deps);

/// The key in `node_status::problems` for a peer that corruption has
/// terminated. The controller clears it when that peer returns.
[[nodiscard]] inline std::string damage_subject(node_id peer) {
  return "damaged " + std::to_string(peer.value());
}

} // namespace caucus
