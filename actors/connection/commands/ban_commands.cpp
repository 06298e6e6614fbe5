// Lists a group's bans, after the conversation actor has checked the caller's
// role.
#include "actors/connection/commands/handlers.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::conv_bans request) {
  AWAIT(context.call_conversation(context.by, request.conv, request));
  const read_list list{.query = bans_query{request.conv, context.now()},
                       .after = request.after,
                       .limit = request.limit,
                       .shards = {shard_of(request.conv)}};
  co_return AWAIT(context.call_list(list));
}

} // namespace caucus
