// Checks whether it is safe to drain, undrain or remove a node.
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/error.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace caucus {

/// Admin operations. The values are sent between nodes: never renumber them.
enum class admin_op : std::uint8_t {
  list = 0,    // changes nothing
  drain = 1,   // moves leadership, then clients, then replicas to other nodes
  undrain = 2, // makes a draining node active again
  /// Removes a node that is drained or down. Its node id is never reused.
  remove = 3,
  add_key = 5, // adds an API key
  remove_key = 6,
  finish_upgrade = 7,   // raises the cluster version
  change_setup = 8,     // reserves the setup link, or marks it as used
  change_files = 9,     // sets the store_layout
  change_settings = 10, // sets the stored_settings
  rotate_key = 11,      // adds a secret to an API key; old secrets stay valid
  retire_key = 12,      // invalidates an API key's old secrets
  rotate_token_key = 13,
  /// Rotates the signing key and immediately revokes all older signing keys.
  revoke_token_keys = 14,
  last = revoke_token_keys,
};

constexpr auto added_values(admin_op) {
  return std::array{added_value{admin_op::change_settings, 3},
                    added_value{admin_op::rotate_key, 3},
                    added_value{admin_op::retire_key, 3},
                    added_value{admin_op::rotate_token_key, 3},
                    added_value{admin_op::revoke_token_keys, 3}};
}

} // namespace caucus

namespace caucus::cluster {

/// What the cluster knows about the node that an operator wants to drain,
/// undrain or remove.
struct operator_facts {
  const cluster_map& map;
  node_id node{};
  bool up = false; // the node is currently reachable
  /// The number of replicas on the node. Empty if the node has not reported it
  /// since it connected, or since the control group's leader changed.
  std::optional<std::size_t> replicas{};
  /// Whether another node is reachable. If unset, all other nodes are.
  std::function<bool(node_id)> reachable{};
  /// Whether the Raft group has a reachable leader. If unset, all groups do.
  std::function<bool(shard_id)> led{};
};

/// Why a command is rejected. `code` is `errc::none` if the command is allowed.
struct rejection {
  errc code = errc::none;
  std::string text{};
};

/// Checks whether the operation is allowed now.
///
/// - `drain` requires another active node.
/// - `remove` requires a node that is fully drained or down. If the node is
///   down, every shard must have a leader and a reachable quorum without it;
///   otherwise a shard may still need the node's data. Checking the planned
///   placement is not enough, because the old node still holds the data while a
///   replica moves.
[[nodiscard]] rejection validate_admin_op(admin_op op,
                                          const operator_facts& facts);

} // namespace caucus::cluster
