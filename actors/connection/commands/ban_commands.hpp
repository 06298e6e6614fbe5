// Runs the command that lists who is kept out of a group, in the connection.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context, frame::conv_bans request);

} // namespace caucus
