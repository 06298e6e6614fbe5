// The messages of the router.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/disk_messages.hpp"
#include "model/integrations/webhook.hpp"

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
  caf::result<void>(session_down), caf::result<frame::reply>(profile_changed),
  // To the conversation's shard.
  caf::result<void>(slow_down), caf::result<frame::reply>(block_changed),
  // To the shard's leader. Answers the command's result after it was applied.
  // errc::unavailable: nothing was done; errc::timeout: unknown outcome.
  caf::result<apply_result>(propose), caf::result<apply_result>(read_barrier),
  // Asks the nodes that lead the users' shards. Answers who does not exist.
  caf::result<std::vector<user_id>>(find_users),
  // Asks all shards. errc::unavailable if one has no known leader.
  caf::result<frame::reply>(read_list),
  // These four ask every shard concerned, and merge the answers.
  caf::result<std::vector<frame::presence_row>>(presence_query),
  caf::result<std::vector<frame::conv_summary>>(read_summaries),
  caf::result<sync_rows>(read_sync),
  caf::result<std::vector<user_id>>(read_members),
  // To a reader on the node that leads the conversation's shard.
  caf::result<conv_snapshot>(read_conversation),
  // Asks all shards for their events. Answers a frame::event_page.
  caf::result<frame::reply>(list_events),
  // To the node that leads the control group.
  caf::result<webhook_answer>(webhook_call),
  // To a reader on the node that leads the user's shard.
  caf::result<storage::credentials_row>(read_credentials),
  caf::result<user_logins>(read_user_logins),
  caf::result<frame::reply>(check_token),
  // INTERNAL: from a shard of this node: it has started or stopped serving.
  caf::result<void>(leadership),
  // From another node's router: which shards that node leads.
  caf::result<void>(leader_change), caf::result<void>(leader_report),
  // From a link of this node. Passed to shards, replicas, controller and
  // rebalancer.
  caf::result<void>(link_changed),
  // INTERNAL: from a relay: it has sent all its sessions of a shard.
  caf::result<void>(sessions_told),
  // INTERNAL: from a relay: a frame that readers of the event feed wait for.
  caf::result<void>(delivery)>;

} // namespace caucus
