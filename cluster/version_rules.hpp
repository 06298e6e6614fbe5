// Decides which nodes may have a link, and when the cluster version may rise.
#pragma once

#include "cluster/operator_rules.hpp"
#include "model/version.hpp"

#include <functional>
#include <map>
#include <string>

namespace caucus::cluster {

struct link_end {
  node_id node{};
  program_format program{};
  cluster_format cluster{}; // as far as this node has heard
};

/// Why these nodes must not have a link, for people. Empty: they may. Both ends
/// get the same text.
[[nodiscard]] std::string find_link_refusal(link_end one, link_end other);

/// The programs of the nodes that have reported since their link came up.
using node_programs = std::map<node_id, program_format>;

/// The highest version that any of these nodes knows.
[[nodiscard]] version_number highest_version(const node_programs& programs);

/// Whether the cluster may rise to `highest_version`. Every node must answer
/// and know it: a node that is down may return with an older program.
[[nodiscard]] refusal
validate_upgrade(const cluster_map& map, const node_programs& programs,
                 const std::function<bool(node_id)>& is_up);

} // namespace caucus::cluster
