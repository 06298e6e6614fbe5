// The metrics that nodes exchange for the charts on the admin page.
#pragma once

#include "model/ids.hpp"
#include "model/version.hpp"

#include <cstdint>
#include <vector>

namespace caucus::cluster {

/// One node's counter increases since its previous sample, and current gauges.
struct activity_sample {
  node_id node{};
  std::uint64_t messages = 0; // messages stored as shard leader
  std::uint64_t errors = 0;   // commands that failed with a server error
  /// A latency histogram: element i counts the message deliveries that took up
  /// to 2^i ms.
  std::vector<std::uint64_t> deliveries{};
  std::uint64_t connections = 0;
  std::uint64_t free_bytes = 0;
};

} // namespace caucus::cluster
