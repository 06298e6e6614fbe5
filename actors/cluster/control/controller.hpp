// Manages the cluster's nodes and the placement of shards.
#pragma once

#include "actors/runtime/fatal.hpp"
#include "actors/services/services.hpp"
#include "auth/key_registry.hpp"
#include "cluster/control_duty.hpp"

#include <functional>

namespace caucus {

struct controller_deps {
  services_ptr services;
  cluster_id cluster;
  std::string cluster_name;
  /// Where this node is now.
  std::function<cluster::node_address()> address;
  /// join_request::attempt of this data folder: proves which node it is.
  std::uint64_t attempt = 0;
  /// The newest map from before the restart. Version 0: none.
  cluster_map kept;
  /// Stores a newer map on disk. Blocks. Answers empty, or a text for people.
  std::function<std::string(const cluster_map&)> keep;
  /// The same for the content of `token.key`.
  std::function<std::string(const std::string&)> keep_token_keys;
  /// The number of client connections now. Thread safe.
  std::function<std::uint32_t()> connections;
  /// Gets each report of this node, with the map at that time. Null: nobody
  /// listens.
  std::function<void(const node_report&, const cluster_map&)> on_report;
  link_manager_actor keeper; // null: this node has no links
  dialer_actor dialer;       // null: this node has no links
  /// Finds further addresses, for nodes that have moved. Null: finds none.
  std::function<std::vector<std::string>()> addresses;
  /// Called when the disk failed, or holds another cluster's control group.
  fatal_handler fatal;
  /// Called once when this node was removed from the cluster: the node must
  /// stop. Thread safe.
  std::function<void()> on_removed;
  /// The same, if this program does not fit the cluster any more.
  std::function<void(const std::string& reason)> on_incompatible;
  /// Gets the service keys of each newer map.
  std::shared_ptr<auth::key_registry> keys
    = std::make_shared<auth::key_registry>();
  /// What this node sees of the file store. Thread safe.
  std::function<std::optional<store_report>()> files
    = [] { return std::nullopt; };
  /// Gets each newer map, and obeys its settings before it returns.
  std::function<void(const cluster_map&)> on_map = [](const cluster_map&) {};
  /// The settings that this node was given as options.
  std::function<setting_rows()> options = [] { return setting_rows{}; };
  /// Gets the options of the nodes, and returns `duty_facts::settings`.
  std::function<std::string(const std::map<node_id, setting_rows>&)>
    find_settings = [](const auto&) { return std::string{}; };
  /// What this node has done since its start. Null: it takes no samples.
  std::function<cluster::activity_sample()> activity_totals;
  /// Gets the samples of all nodes, including this one.
  std::function<void(const cluster::activity_sample&)> on_activity
    = [](const cluster::activity_sample&) {};
};

/// The leading controller commits what cluster/control_duty decides, admits
/// nodes, does what operators ask, and publishes the map. The others keep the
/// newest map, forward requests, and report to the leading one. Each controller
/// sends clients away while its node is draining.
///
/// Lives as long as the node. Starts to work at its first tick, which the node
/// sends once, when `services` is complete. Writes maps to disk, which blocks,
/// so it has a thread of its own.
controller_actor spawn_controller(caf::actor_system& system,
                                  controller_deps deps);

} // namespace caucus
