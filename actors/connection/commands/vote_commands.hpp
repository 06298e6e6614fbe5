// The `msg.votes` command, which lists the votes in a poll.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context, frame::msg_votes request);

} // namespace caucus
