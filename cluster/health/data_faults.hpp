// Tells from the nodes' reports which copies of the data can be trusted.
#pragma once

#include "cluster/health/health.hpp"

namespace caucus::cluster {

/// Whether `problems` has a failure of `check`.
[[nodiscard]] bool has_failed(const std::vector<node_problem>& problems,
                              check_ref check);

/// Whether `problems` shows two histories of a shard, between which only the
/// operator can choose.
[[nodiscard]] bool has_diverged(const std::vector<node_problem>& problems);

/// Returns the failure of `check` that any node reports about `node`, or null.
/// A quarantined or terminated node cannot report for itself.
[[nodiscard]] const node_problem*
find_report_about(const health_facts& facts, node_id node, check_ref check);

/// Whether the node's database is corrupt, or differs from the other replicas.
[[nodiscard]] bool is_damaged(const health_facts& facts,
                              const node_condition& node);

/// Whether the voter runs, and its node has reported and is not damaged.
[[nodiscard]] bool is_intact(const health_facts& facts,
                             const voter_condition& voter);

} // namespace caucus::cluster
