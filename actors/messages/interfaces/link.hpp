// The messages of the actors that connect two nodes.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "actors/messages/disk_messages.hpp"
#include "actors/messages/retention_messages.hpp"
#include "model/files/upload_part.hpp"
#include "model/integrations/webhook.hpp"

#include <caf/all.hpp>

namespace caucus {

/// LINK: carries messages to one other node. There they go to the actor that
/// would get them on this node. A request is answered errc::unavailable if it
/// was not sent, and errc::timeout if the link broke before the answer came.
/// Other messages are lost if the link breaks.
using link_actor = caf::typed_actor<
  // To the peer's shard.
  caf::result<frame::reply>(conv_call), caf::result<frame::reply>(user_call),
  caf::result<void>(session_up), caf::result<void>(session_down),
  caf::result<void>(sessions_told), caf::result<void>(slow_down),
  caf::result<frame::reply>(block_changed),
  caf::result<frame::reply>(profile_changed),
  caf::result<std::vector<frame::presence_row>>(presence_query),
  // To the peer's replica of the shard.
  caf::result<apply_result>(propose), caf::result<apply_result>(read_barrier),
  caf::result<void>(raft_mail), caf::result<replica_status>(read_status),
  caf::result<replica_id>(open_replica), caf::result<void>(close_replica),
  caf::result<void>(change_members), caf::result<void>(transfer_leader),
  // To one of the peer's readers.
  caf::result<std::vector<frame::conv_summary>>(read_summaries),
  caf::result<sync_rows>(read_sync),
  caf::result<std::vector<user_row>>(read_users),
  caf::result<list_part>(read_list),
  caf::result<std::vector<user_id>>(read_members),
  caf::result<conv_snapshot>(read_conversation),
  caf::result<feed_part>(read_feed),
  caf::result<storage::credentials_row>(read_credentials),
  caf::result<user_logins>(read_user_logins),
  caf::result<frame::reply>(check_token),
  // To the peer's snapshot source.
  caf::result<snapshot_chunk>(snapshot_chunk_request),
  // To the peer's backup source.
  caf::result<store_copy>(freeze_store),
  caf::result<storage::frozen_page>(read_frozen),
  // To the peer's pusher.
  caf::result<receipt_page>(read_receipts),
  caf::result<recipient_list>(read_recipients),
  // To the peer's maintenance actor.
  caf::result<expired_count>(count_expired), caf::result<node_jobs>(read_jobs),
  // To the peer's relays.
  caf::result<void>(fan_out), caf::result<void>(resync_clients),
  caf::result<void>(revoke_sessions),
  // To the peer's transfers actor.
  caf::result<part_offset>(part_call),
  // To the peer's broker.
  caf::result<void>(cluster::pubsub_mail),
  // To the peer's router.
  caf::result<void>(leader_change), caf::result<void>(leader_report),
  // To the peer's webhooks actor.
  caf::result<webhook_answer>(webhook_call),
  // To the peer's rebalancer.
  caf::result<void>(node_fitness),
  // To the peer's controller.
  caf::result<void>(cluster_map), caf::result<void>(node_report),
  caf::result<void>(cluster::activity_sample),
  caf::result<void>(store_token_keys), caf::result<admin_answer>(admin_call),
  caf::result<join_answer>(join_request)>;

/// What the two ends of a link send to each other; see link_session.hpp.
using link_peer_actor = caf::typed_actor<
  // Passes each item of the batch to the local actor that it is for.
  caf::result<void>(link_batch),
  // Confirms that batches have arrived, so that more can be sent.
  caf::result<void>(link_ack),
  // A sign of life.
  caf::result<void>(link_ping),
  // The peer has ended the link.
  caf::result<void>(link_bye)>;

/// The messages that a link handles instead of carrying them. They come from
/// the peer's link and from the actors that connect the two. The same actor is
/// also a `link_actor`.
using link_core_actor = caf::typed_actor<
  // From the other node's link.
  caf::result<void>(link_batch), caf::result<void>(link_ack),
  caf::result<void>(link_ping), caf::result<void>(link_bye),
  // A message between two links that travels through a third node. This node is
  // either the third one, or the receiver.
  caf::result<void>(link_forward),
  // From the gate: the peer has dialed. The link is up now, or errc::forbidden.
  caf::result<link_welcome, link_peer_actor>(link_hello, link_peer_actor),
  // From the keeper: the peer's row in the cluster map, with its address.
  caf::result<void>(node_row),
  // From the router: the peer no longer serves the shard. Clients' commands
  // that wait for it are answered errc::timeout.
  caf::result<void>(shard_moved),
  // INTERNAL: a local actor's answer to the peer's request.
  caf::result<void>(link_answer),
  // INTERNAL: the mailbox was emptied: sends the items gathered so far.
  caf::result<void>(caf::flush_atom),
  // INTERNAL: the next try to reach the peer is due.
  caf::result<void>(caf::connect_atom),
  // INTERNAL: every limits::link_ping_interval.
  caf::result<void>(caf::tick_atom)>;

/// GATE: published on the cluster's port. The only actor that another node can
/// reach before the two have a link.
using gate_actor = caf::typed_actor<
  // To the link of that node. errc::forbidden: another cluster;
  // errc::incompatible; errc::node_removed; errc::unavailable: not in the map
  // yet.
  caf::result<link_welcome, link_peer_actor>(link_hello, link_peer_actor),
  // Answers this node's greeting. errc::forbidden: another cluster name.
  caf::result<cluster::greeting>(cluster::greeting),
  // To the node's own join_actor. errc::forbidden: for another cluster.
  caf::result<join_answer>(join_request)>;

/// DIALER: connects to other nodes. This blocks, so it has its own thread.
using dialer_actor = caf::typed_actor<
  // Answers the gate at HOST:PORT, or errc::unavailable and why.
  caf::result<gate_actor>(std::string)>;

/// LINK KEEPER: one per node. Has a link to each other node of the map.
using link_manager_actor = caf::typed_actor<
  // Starts and ends links as the map says. Ignores a map that is older.
  caf::result<void>(cluster_map),
  // From the gate: to the link of that node.
  caf::result<link_welcome, link_peer_actor>(link_hello, link_peer_actor),
  // One row per other node.
  caf::result<std::vector<link_report>>(read_links_status),
  // INTERNAL: from a link: its state has changed.
  caf::result<void>(link_report)>;

} // namespace caucus
