// Diagnostic queries for operators that collect data from many nodes.
#pragma once

#include "actors/cluster/diagnosis/replica_survey.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Queries every replica directly, because the nodes' status reports are
/// seconds old. A replica that does not respond within
/// limits::diagnosis_step_time counts as down. Waits up to
/// limits::replica_lag_max for lagging replicas. With `probes`, each idle shard
/// commits an empty Raft log entry. Uses only messages that all releases
/// support.
task<replica_survey> survey_replicas(caf::scheduled_actor* self,
                                     const actor_registry& actors,
                                     bool probes = false);

/// A message's delivery status for one page of conversation members.
struct delivery_report {
  node_id leader{};
  cluster::raft_group_voters replicas{};
  receipt_page page{};
  /// Omits members whose shard did not respond.
  std::map<user_id, recipient_facts> recipients{};
};

/// Collects a chat message's delivery status. Fails with the errors of the
/// `read_receipts` query, or with errc::unavailable if the conversation's shard
/// has no leader.
task<delivery_report> explain_delivery(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       read_receipts query);

/// Counts what a shorter retention period would delete, across all shard
/// leaders. The result is marked partial if a leader is missing or does not
/// respond.
task<expired_count> count_expired_everywhere(caf::scheduled_actor* self,
                                             const actor_registry& actors,
                                             count_expired query);

} // namespace caucus
