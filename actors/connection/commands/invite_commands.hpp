// The commands that create, list, revoke and accept invite links.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::invite_create request);
reply_task run_in_connection(command_context context,
                             frame::invite_list request);
reply_task run_in_connection(command_context context,
                             frame::invite_revoke request);
reply_task run_in_connection(command_context context,
                             frame::invite_accept request);

} // namespace caucus
