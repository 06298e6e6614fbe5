// The commands that search for users, groups and messages. The `--directory`
// option controls which users and groups are visible.
#pragma once

#include "actors/connection/commands/command_context.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::profile_get request);

/// A user without the `find` (user search) permission can block only users who
/// share a conversation with them, because unblocking reveals each user's
/// presence to the other.
reply_task run_in_connection(command_context context, frame::block_add request);

reply_task run_in_connection(command_context context,
                             frame::user_search request);

reply_task run_in_connection(command_context context,
                             frame::group_list request);

reply_task run_in_connection(command_context context,
                             frame::msg_search request);

} // namespace caucus
