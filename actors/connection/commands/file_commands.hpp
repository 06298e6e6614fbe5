// The commands that upload, list and download files.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

/// Returns the upload limits for a role. Service accounts have no storage
/// quota, because they upload on behalf of many users.
[[nodiscard]] frame::upload_terms find_upload_terms(const node_services& node,
                                                    user_role role);

/// Runs `file.begin`. If `sha256` is set, the uploaded content must match it.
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
