// Decides whether an operator's command for a node is safe now.
#pragma once

#include "model/cluster/cluster.hpp"
#include "model/error.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace caucus {

/// What an operator may ask for. Sent between nodes: never renumber.
enum class admin_op : std::uint8_t {
  list = 0,    // changes nothing
  drain = 1,   // moves leadership, then clients, then replicas to other nodes
  undrain = 2, // makes a draining node active again
  /// Removes a node that is drained or down. Its number is never used again.
  remove = 3,
  add_key = 5, // these two are about a service key, not about a node
  remove_key = 6,
  finish_upgrade = 7,   // raises the cluster version
  change_setup = 8,     // reserves the setup link, or marks it as used
  change_files = 9,     // sets the store_layout
  change_settings = 10, // sets the stored_settings
  rotate_key = 11,      // gives a service key a new secret beside its old ones
  retire_key = 12,      // ends the old ones
  rotate_token_key = 13,
  revoke_token_keys = 14, // also rotates, but ends all older keys at once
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

/// What the leading controller knows about the node.
struct operator_facts {
  const cluster_map& map;
  node_id node{};
  bool up = false; // the node answers now
  /// How many replicas the node has. Empty if it has not reported since this
  /// controller became the leader, or since the link came up.
  std::optional<std::size_t> replicas{};
  /// Empty: all other nodes can be reached.
  std::function<bool(node_id)> reachable{};
  /// Whether a reachable node leads the group. Empty: all groups have leaders.
  std::function<bool(shard_id)> led{};
};

/// Why a command is refused, in words. `code` is none if it is allowed.
struct refusal {
  errc code = errc::none;
  std::string text{};
};

/// Whether the operation is allowed now.
///
/// - `drain` needs another active node.
/// - `remove` needs a drained node without replicas, or one that is down.
///   Without the latter, every shard must have a leader and a reachable
///   majority. Otherwise the shard may need this node's data, should the node
///   return. The placement alone is no proof: it says where replicas should be,
///   but during a move the data is still at the old place.
[[nodiscard]] refusal judge(admin_op op, const operator_facts& facts);

} // namespace caucus::cluster
