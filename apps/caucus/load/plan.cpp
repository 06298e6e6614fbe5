// Assigns users and conversations to the connections of a load test.
#include "apps/caucus/load/plan.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace caucus::cli {

namespace {

void count_listeners(load_plan& plan) {
  std::map<std::size_t, std::size_t> connections_of;
  for (const auto user : plan.user_of_connection)
    ++connections_of[user];
  for (auto& speaker : plan.speakers) {
    for (const auto user : plan.conversations[speaker.conversation].users)
      speaker.listeners += connections_of[user];
    --speaker.listeners; // the sender itself
  }
}

/// Fills an empty plan with pairs of connections. If the count is odd, the last
/// connection sends to itself.
void add_pairs(load_plan& plan, std::size_t connections, std::size_t users) {
  std::map<std::set<std::size_t>, std::size_t> known;
  for (std::size_t i = 0; i < connections; ++i) {
    const auto other = std::min(i ^ 1U, connections - 1);
    const std::set<std::size_t> pair{i % users, other % users};
    const auto [position, fresh] = known.try_emplace(pair, known.size());
    if (fresh)
      plan.conversations.push_back(
        {.direct = true, .users = {pair.begin(), pair.end()}, .creator = i});
    plan.user_of_connection.push_back(i % users);
    plan.conversation_of_connection.push_back(position->second);
    plan.speakers.push_back(
      {.connection = i, .conversation = position->second});
  }
}

/// Adds groups of `members` connections. The last group takes the remainder.
void add_groups(load_plan& plan, std::size_t connections, std::size_t members,
                std::size_t users) {
  // Use several senders, because the node rate-limits each connection.
  constexpr std::size_t speakers_per_group = 4;
  const auto groups
    = std::max<std::size_t>(1, std::min(connections / members, users));
  const auto users_per_group = users / groups;
  for (std::size_t group = 0; group < groups; ++group) {
    const auto size
      = group + 1 < groups ? members : connections - group * members;
    const auto creator = plan.user_of_connection.size();
    const auto conversation = plan.conversations.size();
    plan.conversations.push_back({.users = {}, .creator = creator});
    for (std::size_t i = 0; i < size; ++i) {
      const auto user = group * users_per_group + i % users_per_group;
      if (i < users_per_group)
        plan.conversations.back().users.push_back(user);
      plan.user_of_connection.push_back(user);
      plan.conversation_of_connection.push_back(conversation);
      if (i < std::min(speakers_per_group, members))
        plan.speakers.push_back(
          {.connection = creator + i, .conversation = conversation});
    }
  }
}

} // namespace

load_plan make_plan(const load_options& options) {
  load_plan plan;
  const auto connections = options.connections;
  const auto users = options.users;
  switch (options.workload) {
    case scenario::send: add_pairs(plan, connections, users); break;
    case scenario::day:
    case scenario::idle:
    case scenario::storm:
      for (std::size_t i = 0; i < connections; ++i)
        plan.user_of_connection.push_back(i % users);
      break;
    default: add_groups(plan, connections, options.members, users);
  }
  count_listeners(plan);
  return plan;
}

} // namespace caucus::cli
