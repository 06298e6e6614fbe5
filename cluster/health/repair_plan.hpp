// Plans what an operator must do about nodes that are down, damaged or
// quarantined. See docs/internals/decisions/0107-health-and-metrics.md.
#pragma once

#include "cluster/health/health.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cluster {

struct repair_plan {
  /// In order. At most one step stops nodes, and only if that is safe now. The
  /// steps that must wait for it appear in a later plan.
  std::vector<std::string> steps{};
  /// The checks whose own advice must not be shown, because it ignores the rest
  /// of the cluster.
  std::set<std::string_view> replaced_checks{};
};

[[nodiscard]] repair_plan plan_repair(const health_facts& facts);

} // namespace caucus::cluster
