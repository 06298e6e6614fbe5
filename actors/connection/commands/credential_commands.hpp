// Prepares the commands that carry a secret or record the caller's credential.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

/// Records which kind of credential authorised a button click.
caf::error prepare_command(const client_context& client, const acting_user& by,
                           frame::msg_act& request);

/// Ties the push device to the caller's token, and encrypts the secret of a
/// device that is notified by webhook. Other kinds of device need no
/// encryption, because their stored data alone is not enough to send them a
/// push notification.
caf::error prepare_command(const client_context& client, const acting_user& by,
                           frame::push_register& request);

} // namespace caucus
