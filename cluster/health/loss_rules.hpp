// Decides whether draining or removing a node would discard the last good copy
// of anything.
#pragma once

#include "cluster/health/health.hpp"
#include "cluster/operator_rules.hpp"

#include <string>
#include <vector>

namespace caucus::cluster {

/// Returns one sentence for each loss that `op`, `drain` or `remove`, could
/// cause. Each sentence names the step that prevents the loss. The operator may
/// override these rules, unlike those of `validate_admin_op`.
[[nodiscard]] std::vector<std::string> find_losses(const health_facts& facts,
                                                   admin_op op, node_id node);

} // namespace caucus::cluster
