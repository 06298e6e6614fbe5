// Makes the cards of links, and checks them when they come back in a message.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::link_preview request);

/// Replaces the send's signed code by its card. False: the code is forged.
///
/// A message may have waited in a client's outbox. So if its card has expired,
/// or `by` may no longer have one, it goes on without the card.
caf::error prepare_command(const client_context& client, const person& by,
                           frame::msg_send& send);

} // namespace caucus
