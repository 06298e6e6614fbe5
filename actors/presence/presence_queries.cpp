// Reads the presence of many users.
#include "actors/presence/presence_queries.hpp"

#include "actors/services/requests.hpp"

#include <algorithm>
#include <iterator>
#include <map>

namespace caucus {

task<std::vector<frame::presence_row>>
read_local_presence(caf::scheduled_actor* self, const node_services* services,
                    std::vector<user_id> users) {
  std::vector<frame::presence_row> rows;
  rows.reserve(users.size());
  read_users offline;
  for (auto& user : users) {
    auto found = services->status.presence.find(user);
    if (!found.is_served)
      co_return error_with(errc::unavailable);
    if (found.row)
      rows.push_back(std::move(*found.row));
    else
      offline.users.push_back(std::move(user));
  }
  if (offline.users.empty())
    co_return rows;
  const auto stored
    = AWAIT(ask(self, services->actors.reader(), std::move(offline)));
  for (const auto& user : stored)
    rows.push_back({user.user, presence_status::offline, user.last_seen_ms});
  co_return rows;
}

task<std::vector<frame::presence_row>>
gather_presence(caf::scheduled_actor* self, const node_services* services,
                std::vector<user_id> users) {
  const auto& actors = services->actors;
  std::vector<user_id> local;
  std::map<node_id, presence_query> remote;
  for (auto& user : users) {
    const auto node = actors.leaders.server(shard_of(user));
    if (!node)
      co_return error_with(errc::unavailable);
    auto& part = *node == actors.node ? local : remote[*node].users;
    part.push_back(std::move(user));
  }
  std::vector<task<std::vector<frame::presence_row>>> requests;
  for (auto& part : remote)
    requests.push_back(
      ask(self, actors.links.find(part.first), std::move(part.second)));
  requests.push_back(read_local_presence(self, services, std::move(local)));
  auto parts = AWAIT(when_all(std::move(requests)));
  auto rows = std::move(parts.back());
  parts.pop_back();
  for (auto& part : parts)
    std::ranges::move(part, std::back_inserter(rows));
  co_return rows;
}

} // namespace caucus
