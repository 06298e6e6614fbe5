// Lists a poll's votes, if the caller can read the poll.
#include "actors/connection/commands/handlers.hpp"

namespace caucus {

reply_task run_in_connection(command_context context,
                             frame::msg_votes request) {
  // Membership is not enough: the poll may be hidden from a new member, and the
  // votes in a deleted poll remain until a background job erases them.
  const auto poll
    = AWAIT(context.call_conversation(context.by, request.conv, request));
  const auto* page = get_if<frame::history_page>(&poll);
  if (page == nullptr || page->messages.empty()
      || page->messages.front().poll_with_votes() == nullptr)
    co_return frame::vote_page{};
  const read_list list{.query
                       = votes_query{request.conv, request.seq, request.action},
                       .after = request.after,
                       .limit = request.limit,
                       .shards = {shard_of(request.conv)}};
  co_return AWAIT(context.call_list(list));
}

} // namespace caucus
