// The commands that a product's backend uses to manage users and groups.
//
// The connection checks the caller's permissions before it runs any of them.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

/// Creates or updates a user.
reply_task run_in_connection(command_context context, frame::user_put request);

/// Lists one page of users across all shards.
reply_task run_in_connection(command_context context, frame::user_list request);

/// Issues a token for a user who has no password.
reply_task run_in_connection(command_context context,
                             frame::user_token request);

/// Creates a password reset link.
reply_task run_in_connection(command_context context,
                             frame::user_reset request);

/// Revokes all tokens of a user and closes the user's connections.
reply_task run_in_connection(command_context context,
                             frame::user_logout request);

/// Both commands delete an account. Deleting your own requires a recent login.
reply_task run_in_connection(command_context context,
                             frame::user_remove request);
reply_task run_in_connection(command_context context,
                             frame::account_remove request);

/// Reads a page of the event feed, or waits for the next event.
reply_task run_in_connection(command_context context,
                             frame::event_list request);

/// Creates a group, or updates it and adds the given members.
reply_task run_in_connection(command_context context, frame::conv_put request);

/// Deletes a group. Also succeeds if the group does not exist.
reply_task run_in_connection(command_context context,
                             frame::conv_delete request);

} // namespace caucus
