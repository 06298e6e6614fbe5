// The parts of file uploads that other commands also use.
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

} // namespace caucus
