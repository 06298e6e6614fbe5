// Runs the commands about files, in the connection. Each `run_in_connection`
// answers `ref` exactly once, possibly after several calls.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

/// Services have no quota, because they upload for many people.
[[nodiscard]] frame::upload_terms find_upload_terms(const node_services& node,
                                                    user_role role);

/// Runs `file.begin`. If `sha256` is set, a new upload takes only these bytes.
reply_task begin_upload(command_context context, frame::file_begin request,
                        std::string sha256);

reply_task run_in_connection(command_context context,
                             frame::file_begin request);
reply_task run_in_connection(command_context context, frame::file_info request);
reply_task run_in_connection(command_context context,
                             frame::file_cancel request);
reply_task run_in_connection(command_context context, frame::file_list request);
reply_task run_in_connection(command_context context, frame::file_link request);

} // namespace caucus
