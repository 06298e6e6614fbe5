// Dispatches messages from peers to local actors. Every link_actor message
// needs a case here.
#include "actors/cluster/link/link_target.hpp"

#include "actors/messages/type_ids.hpp"

namespace caucus {

namespace {

template <class Handle>
link_target to(const Handle& handle) {
  return {caf::actor_cast<caf::strong_actor_ptr>(handle), false};
}

/// Bounds-checks the shard id, because the peer may run a newer version or be
/// hostile.
template <class Handle>
link_target to_one_of(const std::vector<Handle>& handles, shard_id shard) {
  return shard.value() < handles.size() ? to(handles[shard.value()])
                                        : link_target{};
}

/// This node is either the destination of `relayed`, or the intermediary that
/// forwards it.
link_target to_link(const actor_registry& actors, const link_forward& relayed) {
  return to(relayed.to == actors.node ? actors.links.find_link(relayed.from)
                                      : actors.links.find(relayed.to));
}

/// Any shard actor can serve a presence query. The first user's shard spreads
/// the load.
shard_id shard_of_first(const std::vector<user_id>& users) {
  return users.empty() ? shard_id{} : shard_of(users.front());
}

/// The first recipient's pusher receives the batch, and forwards the offers
/// that belong to other pushers.
shard_id shard_of_first(const std::vector<push_offer>& offers) {
  return offers.empty() ? shard_id{} : shard_of(offers.front().notice.user);
}

template <class T>
const T& as(const caf::message& message) {
  return message.get_as<T>(0);
}

/// Whether a copy of the command does no harm if it runs after newer commands.
/// That happens if the former leader regains the shard before it has read the
/// copy. Sends have an idempotency key, appends an offset, and receipts only
/// advance.
bool may_run_late(const frame::op& op) {
  const auto& declared = frame::declaration_of(op);
  return declared.does == effect::reads
         || declared.overlap == overlaps::with_sends
         || declared.overlap == overlaps::with_appends
         || declared.overlap == overlaps::with_later_commands;
}

/// Dispatches messages that are addressed to neither a shard nor a replica.
link_target to_actor_of_node(const actor_registry& actors,
                             const caf::message& message) {
  const auto pusher = [&](shard_id id) { return to(actors.pusher_for(id)); };
  switch (message.type_at(0)) {
    case caf::type_id_v<read_list>:
      return to(actors.reader_for(as<read_list>(message)));
    case caf::type_id_v<read_users>:
      return to(actors.reader_for(as<read_users>(message)));
    case caf::type_id_v<read_summaries>:
    case caf::type_id_v<read_sync>:
    case caf::type_id_v<read_changes>:
    case caf::type_id_v<read_members>:
    case caf::type_id_v<read_conversation>:
    case caf::type_id_v<read_feed>:
    case caf::type_id_v<read_credentials>:
    case caf::type_id_v<read_user_sessions>:
    case caf::type_id_v<check_token>: return to(actors.reader());
    case caf::type_id_v<snapshot_chunk_request>:
      return to(actors.snapshot_source);
    case caf::type_id_v<freeze_store>:
    case caf::type_id_v<log_hold>:
    case caf::type_id_v<read_frozen>: return to(actors.backup_source);
    case caf::type_id_v<back_up_early>: return to(actors.backup);
    case caf::type_id_v<record_erasure>: return to(actors.erasure_recorder);
    case caf::type_id_v<offer_pushes>:
      return pusher(shard_of_first(as<offer_pushes>(message).offers));
    case caf::type_id_v<read_receipts>:
      return pusher(shard_of(as<read_receipts>(message).conv));
    case caf::type_id_v<read_recipients>:
      return pusher(shard_of(as<read_recipients>(message).conv));
    case caf::type_id_v<count_expired>:
    case caf::type_id_v<read_jobs>: return to(actors.maintenance);
    case caf::type_id_v<scrub_call>:
    case caf::type_id_v<advance_hash>:
    case caf::type_id_v<replica_compared>: return to(actors.scrubber);
    case caf::type_id_v<list_audit_files>:
    case caf::type_id_v<read_audit_file>:
    case caf::type_id_v<copy_audit_files>: return to(actors.audit_archive);
    case caf::type_id_v<fan_out>:
    case caf::type_id_v<revoke_connections>: return {nullptr, true};
    case caf::type_id_v<link_forward>:
      return to_link(actors, as<link_forward>(message));
    case caf::type_id_v<cluster::pubsub_mail>: return to(actors.broker);
    case caf::type_id_v<part_call>: return to(actors.transfers);
    case caf::type_id_v<webhook_call>: return to(actors.webhooks);
    case caf::type_id_v<node_fitness>: return to(actors.rebalancer);
    case caf::type_id_v<resync_clients>:
    case caf::type_id_v<leader_change>:
    case caf::type_id_v<leader_report>: return to(actors.router);
    case caf::type_id_v<cluster_map>:
    case caf::type_id_v<node_report>:
    case caf::type_id_v<cluster::activity_sample>:
    case caf::type_id_v<store_token_keys>:
    case caf::type_id_v<admin_call>:
    case caf::type_id_v<join_request>: return to(actors.controller);
    default: return {};
  }
}

} // namespace

link_target target_of(const actor_registry& actors,
                      const caf::message& message) {
  if (message.size() != 1)
    return {};
  const auto shard = [&](shard_id id) { return to_one_of(actors.shards, id); };
  const auto replica
    = [&](shard_id id) { return to_one_of(actors.replicas, id); };
  switch (message.type_at(0)) {
    case caf::type_id_v<conv_call>:
      return shard(shard_of(as<conv_call>(message).conv));
    case caf::type_id_v<slow_down>:
      return shard(shard_of(as<slow_down>(message).conv));
    case caf::type_id_v<block_changed>:
      return shard(shard_of(as<block_changed>(message).conv));
    case caf::type_id_v<profile_changed>:
      return shard(shard_of(as<profile_changed>(message).user));
    case caf::type_id_v<show_presence>:
      return shard(shard_of(as<show_presence>(message).user));
    case caf::type_id_v<user_call>:
      return shard(shard_of(as<user_call>(message).user));
    case caf::type_id_v<connection_up>:
      return shard(shard_of(as<connection_up>(message).user));
    case caf::type_id_v<connection_down>:
      return shard(shard_of(as<connection_down>(message).user));
    case caf::type_id_v<connections_reported>:
      return shard(as<connections_reported>(message).shard);
    case caf::type_id_v<presence_query>:
      return shard(shard_of_first(as<presence_query>(message).users));
    case caf::type_id_v<propose>: return replica(as<propose>(message).shard);
    case caf::type_id_v<read_barrier>:
      return replica(as<read_barrier>(message).shard);
    case caf::type_id_v<raft_mail>:
      return replica(as<raft_mail>(message).shard);
    case caf::type_id_v<read_status>:
      return replica(as<read_status>(message).shard);
    case caf::type_id_v<open_replica>:
      return replica(as<open_replica>(message).shard);
    case caf::type_id_v<close_replica>:
      return replica(as<close_replica>(message).shard);
    case caf::type_id_v<change_members>:
      return replica(as<change_members>(message).shard);
    case caf::type_id_v<transfer_leader>:
      return replica(as<transfer_leader>(message).shard);
    default: return to_actor_of_node(actors, message);
  }
}

std::optional<shard_id> find_early_retry_shard(const caf::message& message) {
  if (message.match_elements<conv_call>()
      && may_run_late(as<conv_call>(message).op))
    return shard_of(as<conv_call>(message).conv);
  if (message.match_elements<user_call>()
      && may_run_late(as<user_call>(message).op))
    return shard_of(as<user_call>(message).user);
  if (message.match_elements<block_changed>())
    return shard_of(as<block_changed>(message).conv);
  return std::nullopt;
}

} // namespace caucus
