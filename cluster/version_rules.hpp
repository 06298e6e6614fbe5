// Decides whether two nodes have compatible versions, and when the cluster
// version may be raised.
#pragma once

#include "cluster/operator_rules.hpp"
#include "model/version.hpp"
#include "support/expected.hpp"

#include <functional>
#include <map>
#include <string>

namespace caucus::cluster {

struct link_end {
  node_id node{};
  program_format program{};
  cluster_format cluster{}; // the latest cluster format known to the node
};

/// Fails with a human-readable reason if the two nodes are incompatible. Both
/// ends compute the same text.
expected<void> check_link_versions(link_end one, link_end other);

/// The formats that each node's binary supports. Contains only the nodes that
/// have reported since they last connected.
using node_formats = std::map<node_id, program_format>;

/// The highest cluster version that any of these nodes supports.
[[nodiscard]] version_number highest_version(const node_formats& programs);

/// Checks whether the cluster version may be raised to `highest_version`. Every
/// node must be up and support that version, because a node that is down might
/// return with an older binary.
[[nodiscard]] rejection
validate_upgrade(const cluster_map& map, const node_formats& programs,
                 const std::function<bool(node_id)>& is_up);

} // namespace caucus::cluster
