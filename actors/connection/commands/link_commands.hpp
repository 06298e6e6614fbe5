// Creates link previews, and verifies them when a client attaches one to a
// message.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::link_preview request);

/// Replaces the message's signed preview token, if any, with the link preview
/// that it encodes. Returns `bad_request` if the token is forged.
///
/// A client may have queued the message while offline. So if the token has
/// expired, or the sender may no longer attach previews, the message is sent
/// without the preview.
caf::error prepare_command(const client_context& client, const acting_user& by,
                           frame::msg_send& send);

} // namespace caucus
