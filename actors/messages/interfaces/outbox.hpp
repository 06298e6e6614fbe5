// Interface of the outbox worker.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/cluster_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// OUTBOX WORKER: one per node. Processes the transactional outbox of each
/// shard that this node leads, with retries. All outbox work is idempotent.
using outbox_worker_actor = caf::typed_actor<
  // A shard's transactional outbox has new work.
  caf::result<void>(outbox_ready),
  // This node gained or lost leadership of a shard.
  caf::result<void>(leadership),
  // Runs due retries, and trims the event feed after a settings change.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
