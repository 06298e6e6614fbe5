// Formats a node id for human-readable messages.
#pragma once

#include "model/ids.hpp"

#include <string>

namespace caucus::cluster {

[[nodiscard]] inline std::string node_label(node_id node) {
  return "node " + std::to_string(node.value());
}

} // namespace caucus::cluster
