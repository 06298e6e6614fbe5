// The commands that report messages and moderate those reports.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::msg_report request);
reply_task run_in_connection(command_context context,
                             frame::report_list request);
reply_task run_in_connection(command_context context, frame::report_count);
reply_task run_in_connection(command_context context,
                             frame::report_close request);

} // namespace caucus
