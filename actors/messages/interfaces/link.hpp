// Interfaces of the actors that maintain cluster links between nodes.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "actors/messages/disk_messages.hpp"
#include "actors/messages/push_messages.hpp"
#include "actors/messages/retention_messages.hpp"
#include "actors/messages/scrub_messages.hpp"
#include "model/cluster/audit_files.hpp"
#include "model/files/upload_part.hpp"
#include "model/integrations/webhook.hpp"

#include <caf/all.hpp>

namespace caucus {

/// LINK: a proxy for one peer node, which dispatches each message to the
/// responsible actor there. A request fails with errc::unavailable if it was
/// not sent, or errc::timeout if the link broke before the response arrived.
/// One-way messages are lost if the link breaks.
using link_actor = caf::typed_actor<
  // Forwarded to the shard's actor on the peer node.
  caf::result<frame::reply>(conv_call), caf::result<frame::reply>(user_call),
  caf::result<void>(connection_up), caf::result<void>(connection_down),
  caf::result<void>(connections_reported), caf::result<void>(slow_down),
  caf::result<frame::reply>(block_changed),
  caf::result<frame::reply>(profile_changed),
  caf::result<frame::reply>(show_presence),
  caf::result<std::vector<frame::presence_row>>(presence_query),
  // Forwarded to the shard's Raft replica on the peer node.
  caf::result<apply_result>(propose), caf::result<apply_result>(read_barrier),
  caf::result<void>(raft_mail), caf::result<replica_status>(read_status),
  caf::result<replica_id>(open_replica), caf::result<void>(close_replica),
  caf::result<void>(change_members), caf::result<void>(transfer_leader),
  // Forwarded to one of the peer node's disk readers.
  caf::result<std::vector<frame::conv_summary>>(read_summaries),
  caf::result<sync_rows>(read_sync),
  caf::result<change_summaries>(read_changes),
  caf::result<std::vector<user_row>>(read_users),
  caf::result<list_part>(read_list),
  caf::result<std::vector<user_id>>(read_members),
  caf::result<conv_snapshot>(read_conversation),
  caf::result<feed_part>(read_feed),
  caf::result<storage::credentials_row>(read_credentials),
  caf::result<user_sessions>(read_user_sessions),
  caf::result<frame::reply>(check_token),
  // Forwarded to the actor that serves Raft snapshots on the peer node.
  caf::result<snapshot_chunk>(snapshot_chunk_request),
  // Forwarded to the actor that reads shards for backups on the peer node.
  caf::result<store_copy>(freeze_store),
  caf::result<storage::frozen_page>(read_frozen), caf::result<void>(log_hold),
  // Forwarded to the actor that writes backups on the peer node.
  caf::result<void>(back_up_early),
  // Forwarded to the actor that lists deleted accounts on the peer node.
  caf::result<void>(record_erasure),
  // Forwarded to the peer node's push notification actor.
  caf::result<receipt_page>(read_receipts),
  caf::result<recipient_list>(read_recipients),
  caf::result<offer_results>(offer_pushes),
  // Forwarded to the actor that runs background jobs on the peer node.
  caf::result<expired_count>(count_expired), caf::result<node_jobs>(read_jobs),
  // Forwarded to the peer node's scrubber.
  caf::result<scrub_report>(scrub_call),
  caf::result<storage::shard_hash>(advance_hash),
  caf::result<void>(replica_compared),
  // Forwarded to the peer node's audit archive.
  caf::result<audit_listing>(list_audit_files),
  caf::result<audit_chunk>(read_audit_file),
  caf::result<void>(copy_audit_files),
  // Forwarded to the peer node's relay actors, which pass them to clients.
  caf::result<void>(fan_out), caf::result<void>(revoke_connections),
  // Forwarded to the peer node's router.
  caf::result<void>(resync_clients),
  // Forwarded to the actor that handles file uploads on the peer node.
  caf::result<part_offset>(part_call),
  // Forwarded to the peer node's pub/sub broker.
  caf::result<void>(cluster::pubsub_mail),
  // Forwarded to the peer node's router.
  caf::result<void>(leader_change), caf::result<void>(leader_report),
  // Forwarded to the peer node's webhooks actor.
  caf::result<webhook_response>(webhook_call),
  // Forwarded to the peer node's rebalancer.
  caf::result<void>(node_fitness),
  // Forwarded to the peer node's cluster controller.
  caf::result<void>(cluster_map), caf::result<void>(node_report),
  caf::result<void>(cluster::activity_sample),
  caf::result<void>(store_token_keys), caf::result<admin_response>(admin_call),
  caf::result<join_response>(join_request)>;

/// The protocol between the two ends of a cluster link; see
/// link_connection.hpp.
using link_peer_actor = caf::typed_actor<
  // Dispatches each item in the batch to its local target actor.
  caf::result<void>(link_batch),
  // Acknowledges batches, so that more can be sent.
  caf::result<void>(link_ack),
  // Heartbeat.
  caf::result<void>(link_ping),
  // The peer has closed the link.
  caf::result<void>(link_bye)>;

/// Control messages that a link actor handles itself instead of forwarding them
/// to the peer. The same actor also implements `link_actor`.
using link_core_actor = caf::typed_actor<
  // Protocol messages from the peer's end of the cluster link.
  caf::result<void>(link_batch), caf::result<void>(link_ack),
  caf::result<void>(link_ping), caf::result<void>(link_bye),
  // Link traffic relayed through a third node. This node is either the
  // intermediary or the destination.
  caf::result<void>(link_forward),
  // Handshake of an incoming connection. Brings the link up, or fails with
  // errc::forbidden.
  caf::result<link_welcome, link_peer_actor>(link_hello, link_peer_actor),
  // From the link manager: the peer's cluster map entry, with its address.
  caf::result<void>(node_row),
  // From the router: the peer no longer serves the shard. Pending client
  // commands for the shard fail with errc::timeout.
  caf::result<void>(shard_moved),
  // INTERNAL: a local actor's response to the peer's request.
  caf::result<void>(link_response),
  // INTERNAL: sends the current batch after the mailbox has been drained.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: the next connection attempt is due.
  caf::result<void>(caf::connect_atom),
  // INTERNAL: a timer that fires every limits::link_ping_interval.
  caf::result<void>(caf::tick_atom)>;

/// GATE: listens on the cluster port. It is the only actor that another node
/// can reach before a cluster link is established.
using gate_actor = caf::typed_actor<
  // Forwarded to the link actor for the sending node. Fails with
  // errc::forbidden (wrong cluster), errc::incompatible, errc::node_removed or
  // errc::unavailable (the sender is not in the cluster map yet).
  caf::result<link_welcome, link_peer_actor>(link_hello, link_peer_actor),
  // Peer discovery: exchanges cluster identities or, if no cluster exists yet,
  // bootstrap votes. Fails with errc::forbidden if the cluster names differ.
  caf::result<cluster::greeting>(cluster::greeting),
  // Forwarded to the local join_actor. Fails with errc::forbidden if the
  // request is for another cluster.
  caf::result<join_response>(join_request)>;

/// DIALER: connects to other nodes. This blocks, so it has its own thread.
using dialer_actor = caf::typed_actor<
  // Connects to HOST:PORT and returns that node's entry point (`gate_actor`),
  // or errc::unavailable with a reason.
  caf::result<gate_actor>(std::string)>;

/// LINK MANAGER: one per node. Maintains a link to each peer in the cluster
/// map.
using link_manager_actor = caf::typed_actor<
  // Starts and stops links to match the cluster map. Ignores outdated maps.
  caf::result<void>(cluster_map),
  // An incoming handshake. Forwarded to the link actor for the sending node.
  caf::result<link_welcome, link_peer_actor>(link_hello, link_peer_actor),
  // Returns the state of the cluster link to each peer.
  caf::result<std::vector<link_report>>(read_links_status),
  // INTERNAL: a cluster link reports a change of its state.
  caf::result<void>(link_report)>;

} // namespace caucus
