// The messages of the actors that send notifications and webhooks.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "actors/messages/disk_messages.hpp"
#include "model/integrations/webhook.hpp"

#include <caf/all.hpp>

namespace caucus {

/// PUSHER: one per node, on a thread of its own: notifies the devices of users
/// who are away and lack messages, in the shards led here.
using pusher_actor = caf::typed_actor<
  // A shard may have unpushed messages or pushes.
  caf::result<void>(outbox_ready),
  // This node begins or ceases to lead a shard.
  caf::result<void>(leadership),
  // From an operator: how far a message has come, in shards that are led here.
  caf::result<receipt_page>(read_receipts),
  caf::result<recipient_list>(read_recipients),
  // From the user's shard: a frame::push_test.
  caf::result<frame::reply>(user_call),
  // INTERNAL: from the sender's thread: the answer of a push service.
  caf::result<void>(push_done),
  // INTERNAL: it is time to look for work.
  caf::result<void>(caf::tick_atom)>;

/// WEBHOOKS: one per node. The one on the control group's leader sends the
/// event feed to the webhooks.
using webhooks_actor = caf::typed_actor<
  // From the router. errc::unavailable: this node does not lead, or another
  // change is under way. errc::user_not_found: there is no such webhook.
  caf::result<webhook_answer>(webhook_call),
  // From the outbox worker: this node begins or ceases to lead the control
  // group.
  caf::result<void>(leadership),
  // INTERNAL: from the sender's thread: the receiver's answer.
  caf::result<void>(push_done),
  // INTERNAL: it is time for the next step of a webhook.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
