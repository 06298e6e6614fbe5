// Scatter-gather for queries that span several nodes.
#include "actors/reading/scatter_gather.hpp"

#include "actors/reading/lists/list_pages.hpp"
#include "actors/reading/partial_responses.hpp"
#include "actors/services/partial_results.hpp"
#include "actors/services/requests.hpp"
#include "model/limits.hpp"

#include <functional>
#include <ranges>
#include <type_traits>

namespace caucus {

namespace {

/// Fails if any request fails: a partial result would wrongly show users as
/// nonexistent.
template <class Whole, class Part>
task<Whole> gather(std::vector<task<Part>> requests,
                   std::function<Whole(std::vector<Part>)> merge) {
  auto parts = AWAIT(when_all(std::move(requests)));
  co_return merge(std::move(parts));
}

/// Treats an unreachable node or a former leader as an empty partial result.
template <class Part>
task<Part> skip_if_unavailable(task<Part> request) {
  auto part = AWAIT_RESULT(std::move(request));
  if (part)
    co_return std::move(*part);
  if (const auto code = to_errc(part.error());
      code != errc::unavailable && code != errc::timeout)
    co_return part.error();
  co_return Part{};
}

template <class Receiver, class Query>
auto ask_for_part(caf::scheduled_actor* self, const Receiver& node,
                  Query query) {
  if constexpr (std::is_same_v<Query, read_sync>)
    if (!query.positions.empty())
      return skip_if_unavailable(ask(self, node, std::move(query)));
  if constexpr (std::is_same_v<Query, read_changes>)
    return skip_if_unavailable(ask(self, node, std::move(query)));
  else
    return ask(self, node, std::move(query));
}

} // namespace

template <class Whole, class Part, class Item, class Make, class Merge>
task<Whole> scatter_gather::scatter(const std::vector<Item>& items, Make make,
                                    Merge merge) {
  auto asked = group_by_node(items, [this](const Item& item) {
    if constexpr (std::is_same_v<Item, shard_id>)
      return actors_.leaders.server(item);
    else if constexpr (std::is_same_v<Item, log_position>)
      return actors_.leaders.server(item.shard);
    else if constexpr (requires { item.conv; })
      return actors_.leaders.server(shard_of(item.conv));
    else
      return actors_.leaders.server(shard_of(item));
  });
  if (asked.lacks_node)
    return failed_task<Whole>(error_with(errc::unavailable));
  const auto nodes = asked.nodes;
  auto parts = std::move(asked.parts);
  auto finish
    = [asked = std::move(asked), merge = std::move(merge)](
        std::vector<Part> found) { return merge(asked, std::move(found)); };
  std::vector<task<Part>> requests;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    auto query = make(std::move(parts[i]));
    constexpr bool has_own_reader = requires {
      actors_.reader_for(query);
    };
    const auto target
      = find_receiver<Part, decltype(query)>(actors_, nodes[i], [&] {
          if constexpr (has_own_reader)
            return actors_.reader_for(query);
          else
            return actors_.reader();
        });
    requests.push_back(ask_for_part(self_, target, std::move(query)));
  }
  return gather<Whole, Part>(
    limit_partial_results(actors_.links.result_memory, std::move(requests)),
    std::move(finish));
}

task<std::vector<user_id>> scatter_gather::ask(const find_users& query) {
  return scatter<std::vector<user_id>, std::vector<user_row>>(
    query.users,
    [&](auto part) {
      return read_users{std::move(part), true, query.adder, query.kind};
    },
    [all = query.users](const auto&, auto found) {
      return missing_users(all, found);
    });
}

task<frame::reply> scatter_gather::ask(const read_list& query) {
  if (!has_valid_cursor(query))
    return failed_task<frame::reply>(
      error_with(errc::bad_request,
                 "the cursor must be the `next` value from a previous page"));
  return scatter<frame::reply, list_part>(
    shards_to_ask(query),
    [&query](auto led) { return narrow_to_shards(query, std::move(led)); },
    [query](const auto&, auto found) {
      return merge_list_parts(query, std::move(found));
    });
}

task<std::vector<user_id>> scatter_gather::ask(const read_members& query) {
  return scatter<std::vector<user_id>, std::vector<user_id>>(
    query.convs,
    [&](auto part) {
      return read_members{std::move(part), query.member, query.among};
    },
    [limit = query.limit()](const auto&, auto found) {
      return merge_members(std::move(found), limit);
    });
}

task<std::vector<frame::conv_summary>>
scatter_gather::ask(const read_summaries& query) {
  using rows = std::vector<frame::conv_summary>;
  return scatter<rows, rows>(
    query.memberships,
    [&](auto part) {
      return read_summaries{query.user,   std::move(part),
                            query.by,     query.privileged,
                            query.alerts, query.only_unread};
    },
    [memberships = query.memberships](const auto& asked, auto found) {
      return merge_summaries(asked, memberships, std::move(found));
    });
}

task<sync_rows> scatter_gather::ask(const read_sync& query) {
  auto memberships = query.memberships;
  if (!query.positions.empty())
    std::erase_if(memberships, [this](const membership_row& membership) {
      return !actors_.leaders.server(shard_of(membership.conv));
    });
  return scatter<sync_rows, sync_rows>(
    memberships,
    [&](auto part) {
      return read_sync{query.user,           std::move(part),
                       query.since,          query.by,
                       query.positions,      query.only_times,
                       query.only_important, query.ranks_mentions,
                       query.ranks_threads};
    },
    [memberships](const auto& asked, auto found) {
      return merge_sync(asked, memberships, std::move(found));
    });
}

task<change_summaries> scatter_gather::ask(const read_changes& query) {
  auto since = query.since;
  std::erase_if(since, [this](log_position position) {
    return !actors_.leaders.server(position.shard);
  });
  return scatter<change_summaries, change_summaries>(
    since,
    [&](auto part) {
      return read_changes{query.user, std::move(part), query.by};
    },
    [](const auto&, auto found) {
      return std::ranges::to<change_summaries>(found | std::views::join);
    });
}

} // namespace caucus
