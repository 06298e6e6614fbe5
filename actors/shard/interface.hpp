// The messages of the actors that find a shard and do its work.
#pragma once

#include "actors/client_messages.hpp"
#include "actors/cluster_messages.hpp"
#include "actors/disk_messages.hpp"
#include "model/webhook.hpp"

#include <caf/all.hpp>

namespace caucus {

/// ROUTER: one per node. Forwards each message to the node and the actor that
/// own its shard. errc::unavailable: the shard has no known leader, and nothing
/// was done.
using router_actor = caf::typed_actor<
  // To the conversation's shard. A history is read on this node if its tables
  // are new enough. Answers the command's reply.
  caf::result<frame::reply>(conv_call),
  // To the user's shard. Answers the command's reply.
  caf::result<frame::reply>(user_call), caf::result<void>(session_up),
  caf::result<void>(session_down),
  // To the shard's leader. Answers the command's result after it was applied.
  // errc::unavailable: nothing was done; errc::timeout: unknown outcome.
  caf::result<apply_result>(propose),
  // Asks the nodes that lead the users' shards. Answers who does not exist.
  caf::result<std::vector<user_id>>(find_users),
  // Asks all shards. errc::unavailable if one has no known leader.
  caf::result<frame::reply>(list_users),
  // These four ask every shard concerned, and merge the answers.
  caf::result<std::vector<frame::presence_row>>(presence_query),
  caf::result<std::vector<frame::conv_summary>>(read_summaries),
  caf::result<sync_rows>(read_sync),
  caf::result<std::vector<user_id>>(read_members),
  // Asks all shards for their events. Answers a frame::event_page.
  caf::result<frame::reply>(list_events),
  // To the node that leads the control group.
  caf::result<webhook_answer>(webhook_call),
  // To a reader on the node that leads the user's shard.
  caf::result<storage::credentials_row>(read_credentials),
  caf::result<frame::reply>(check_token),
  // INTERNAL: from a shard of this node: it has started or stopped serving.
  caf::result<void>(leadership),
  // From another node's router: which shards that node leads.
  caf::result<void>(leader_news), caf::result<void>(leader_report),
  // From a link of this node. Passed to shards, controller and steward.
  caf::result<void>(link_changed),
  // INTERNAL: from a relay: it has sent all its sessions of a shard.
  caf::result<void>(sessions_told),
  // INTERNAL: from a relay: a frame that readers of the event feed wait for.
  caf::result<void>(delivery)>;

/// SHARD: owns the conversation and presence actors of one shard while this
/// node leads it. Starts them when they are needed, ends them when they are
/// idle, and replaces them when they crash.
using shard_actor = caf::typed_actor<
  // To the conversation, whose actor is started if needed. errc::unavailable
  // while this node does not lead the shard.
  caf::result<frame::reply>(conv_call),
  // Answers the command's reply. A command that writes is committed first.
  caf::result<frame::reply>(user_call),
  // To the user's presence actor, which is started if needed.
  caf::result<void>(session_up), caf::result<void>(session_down),
  // Answers the users' presence. Reads offline users from disk.
  caf::result<std::vector<frame::presence_row>>(presence_query),
  // INTERNAL: from the replica. Tells the router whether the shard is served.
  caf::result<void>(leadership),
  // A node has reported all its sessions of this shard's users.
  caf::result<void>(sessions_told),
  // INTERNAL: from the router: a node is cut off, so its sessions may be gone.
  caf::result<void>(link_changed),
  // INTERNAL: from an idle conversation. Answers whether it may end.
  caf::result<bool>(retire),
  // INTERNAL: from a presence actor: a new status, or it asks to end.
  caf::result<void>(presence_changed),
  // INTERNAL: once per second: looks for idle actors and for nodes cut off.
  caf::result<void>(caf::tick_atom)>;

/// READER: reads from disk and blocks. A few per node, each with a thread.
/// disk_messages.hpp says what each query answers.
using reader_actor
  = caf::typed_actor<caf::result<conv_snapshot>(read_conversation),
                     caf::result<frame::reply>(read_history),
                     caf::result<std::vector<conversation_link>>(read_links),
                     caf::result<std::vector<frame::conv_summary>>(
                       read_summaries),
                     caf::result<sync_rows>(read_sync),
                     caf::result<std::vector<user_row>>(read_users),
                     caf::result<storage::credentials_row>(read_credentials),
                     caf::result<frame::reply>(check_token),
                     caf::result<std::vector<user_id>>(read_members),
                     caf::result<feed_part>(read_feed),
                     caf::result<std::vector<outbox_row>>(read_outbox),
                     caf::result<std::vector<log_entry>>(read_log),
                     caf::result<std::vector<user_id>>(read_online),
                     caf::result<std::vector<user_row>>(read_user_page),
                     caf::result<std::vector<user_id>>(read_contacts),
                     caf::result<std::vector<user_id>>(read_watchers),
                     caf::result<cluster_map>(read_cluster),
                     caf::result<setting_value>(read_setting),
                     // INTERNAL: all earlier messages are answered or queued:
                     // reads the next client's page.
                     caf::result<void>(caf::flush_atom)>;

/// COURIER: one per node: does the work in the durable outbox of the shards led
/// here, with retries. Every piece of work is idempotent.
using courier_actor = caf::typed_actor<
  // A shard's outbox has rows.
  caf::result<void>(outbox_ready),
  // This node begins or ceases to lead a shard.
  caf::result<void>(leadership),
  // INTERNAL: retries.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
