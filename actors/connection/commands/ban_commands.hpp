// The `conv.bans` command, which lists the users banned from a group.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context, frame::conv_bans request);

} // namespace caucus
