// Interfaces of the actors that order chat messages and allocate their ids.
#pragma once

#include "actors/messages/client_messages.hpp"
#include "actors/messages/disk_messages.hpp"

#include <caf/all.hpp>

namespace caucus {

/// CONVERSATION: orders one conversation's messages and broadcasts them to its
/// members. Loads its state from disk on the first call.
using conversation_actor = caf::typed_actor<
  // Runs a client command. A write is committed before the response is sent.
  caf::result<frame::reply>(conv_call),
  // Reloads from disk whether either user of a direct conversation has blocked
  // the other.
  caf::result<frame::reply>(block_changed),
  // Backpressure from a relay actor that cannot deliver events fast enough:
  // delays new writes, or rejects them with errc::rate_limited.
  caf::result<void>(slow_down),
  // INTERNAL: sent by the shard every second while idle. Stops the actor if
  // possible.
  caf::result<void>(caf::tick_atom),
  // INTERNAL: the oldest pending request has waited limits::command_timeout.
  caf::result<void>(caf::timeout_atom)>;

/// SEQUENCER: one per node: allocates unique, time-ordered message ids.
using sequencer_actor = caf::typed_actor<
  // Returns ids greater than `floor` and than every id leased earlier, even
  // across restarts.
  caf::result<id_lease>(lease_ids),
  // INTERNAL: ends the wait after a restart. The clock is now past every id
  // that the previous run may have issued.
  caf::result<void>(caf::tick_atom)>;

} // namespace caucus
