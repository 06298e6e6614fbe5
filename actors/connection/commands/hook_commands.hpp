// The commands that create, list and revoke incoming webhooks.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::hook_create request);
reply_task run_in_connection(command_context context, frame::hook_list request);
reply_task run_in_connection(command_context context,
                             frame::hook_revoke request);

} // namespace caucus
