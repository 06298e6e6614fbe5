// Searches a user's messages: reads the user's conversation list, then queries
// the leaders of those conversations' shards.
#include "actors/search/message_search.hpp"

#include "actors/services/requests.hpp"
#include "model/limits/search.hpp"

namespace caucus {

namespace {

template <class Query>
task<frame::reply> read_own_conversations(caf::scheduled_actor* self,
                                          const actor_registry& actors,
                                          read_list list) {
  const auto found = AWAIT(
    ask(self, actors.reader(),
        read_memberships{list.user, {}, limits::search_conversations_max}));
  for (const auto& membership : found)
    get<Query>(list.query).convs.push_back(membership.conv);
  auto page = AWAIT(ask(self, actors.router, std::move(list)));
  co_return frame::with_units(std::move(page), found.size() / rows_per_unit);
}

} // namespace

task<frame::reply> search_own_messages(caf::scheduled_actor* self,
                                       const actor_registry& actors,
                                       user_id user, cancel_token by,
                                       frame::msg_search request) {
  messages_query query{request.text, request.filter, user};
  return read_own_conversations<messages_query>(
    self, actors,
    {std::move(query), request.before, request.limit, {}, user, by});
}

task<frame::reply> list_own_mentions(caf::scheduled_actor* self,
                                     const actor_registry& actors, user_id user,
                                     cancel_token by,
                                     frame::mention_list request) {
  if (request.limit == 0)
    request.limit = limits::match_page_default;
  return read_own_conversations<mentions_query>(
    self, actors,
    {mentions_query{user}, request.before, request.limit, {}, user, by});
}

task<frame::reply> list_own_threads(caf::scheduled_actor* self,
                                    const actor_registry& actors, user_id user,
                                    cancel_token by,
                                    frame::thread_list request) {
  if (request.limit == 0)
    request.limit = limits::match_page_default;
  return read_own_conversations<threads_query>(
    self, actors,
    {threads_query{user}, request.before, request.limit, {}, user, by});
}

} // namespace caucus
