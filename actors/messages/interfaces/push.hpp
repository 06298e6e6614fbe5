// Interfaces of the actors that send push notifications and webhooks.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/messages/delivery_messages.hpp"
#include "actors/messages/disk_messages.hpp"
#include "model/integrations/webhook.hpp"

#include <caf/all.hpp>

namespace caucus {

/// PUSHER: one per node, on a dedicated thread. Sends push notifications to
/// inactive users who have missed messages, for the shards that this node
/// leads.
using pusher_actor = caf::typed_actor<
  // A shard may have new messages to notify about, or queued notifications.
  caf::result<void>(outbox_ready),
  // This node gained or lost leadership of a shard.
  caf::result<void>(leadership),
  // These two return a message's delivery status in the shards that this node
  // leads, for `caucus admin explain`.
  caf::result<receipt_page>(read_receipts),
  caf::result<recipient_list>(read_recipients),
  // From the user's shard: a frame::push_test.
  caf::result<frame::reply>(user_call),
  // INTERNAL: a push service's response, from the HTTP client thread.
  caf::result<void>(push_done),
  // INTERNAL: it is time to look for work.
  caf::result<void>(caf::tick_atom)>;

/// WEBHOOKS: one per node. The instance on the control group's leader delivers
/// the event feed to the webhooks.
using webhooks_actor = caf::typed_actor<
  // Manages webhooks. Fails with errc::unavailable if this node is not the
  // leader or another change is in flight, or with errc::user_not_found if the
  // webhook does not exist.
  caf::result<webhook_answer>(webhook_call),
  // From the outbox worker: this node gained or lost leadership of the control
  // group.
  caf::result<void>(leadership),
  // INTERNAL: the endpoint's response, from the HTTP client thread.
  caf::result<void>(push_done),
  // INTERNAL: it is time for the next step of a webhook.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
