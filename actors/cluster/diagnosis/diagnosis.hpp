// Answers an operator's questions that need facts from many nodes.
#pragma once

#include "actors/cluster/diagnosis/replica_survey.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "actors/runtime/task.hpp"
#include "actors/services/actor_registry.hpp"

namespace caucus {

/// Asks every replica now: the controller's reports are seconds old. One that
/// takes longer than limits::diagnosis_step_time counts as down.
/// Waits up to limits::replica_lag_max for replicas that are behind. With
/// `probes`, each idle shard commits an empty entry. Uses only messages that
/// nodes of all releases understand.
task<replica_survey> survey_replicas(caf::scheduled_actor* self,
                                     const actor_registry& actors,
                                     bool probes = false);

/// One page of members, with all that is known about a message's way to them.
struct delivery_report {
  node_id leader{};
  cluster::raft_group_voters replicas{};
  receipt_page page{};
  /// Without members whose shards do not answer.
  std::map<user_id, recipient_facts> recipients{};
};

/// Fails as `read_receipts` does, or with errc::unavailable if the
/// conversation's shard has no leader.
task<delivery_report> explain_delivery(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       read_receipts query);

/// Asks the leaders of all shards. The count is partial if one is missing.
task<expired_count> count_expired_everywhere(caf::scheduled_actor* self,
                                             const actor_registry& actors,
                                             count_expired query);

} // namespace caucus
