// Reads the votes in a poll.
#include "actors/reading/lists/loaders.hpp"

namespace caucus {

list_ranges ranges_of(const votes_query& query) {
  auto scope = query.conv.value() + '\0';
  append_big_endian(scope, query.poll.value(), 8);
  return {{storage::data_table::vote, std::move(scope)}};
}

std::optional<frame::vote_info> load_row(list_source source,
                                         const votes_query& query,
                                         const std::string& position) {
  const user_id user{position};
  auto action = source.store.vote(query.conv, query.poll, user);
  if (action.empty() || (!query.action.empty() && action != query.action))
    return std::nullopt;
  return frame::vote_info{user, std::move(action)};
}

} // namespace caucus
