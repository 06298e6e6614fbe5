// Reads invite links for the list across shards.
#include "actors/reading/lists/loaders.hpp"

namespace caucus {

/// A member's range has only their own links, so no cursor reveals another
/// code.
list_ranges ranges_of(const invites_query& query) {
  const auto& owner = query.creator.value().empty() ? query.conv.value()
                                                    : query.creator.value();
  if (owner.empty())
    return {{storage::data_table::invite, {}, query.code}};
  return {{storage::data_table::invite_index, owner + '\0'}};
}

std::optional<frame::invite_info> load_row(list_source source,
                                           const invites_query& query,
                                           const std::string& position) {
  auto& store = source.store;
  auto link = store.invite(position);
  if (!link || (!query.conv.value().empty() && link->conv != query.conv))
    return std::nullopt;
  source.work.rows += 3 + link->makers.size();
  auto group
    = link->has_group() ? store.conversation(link->conv) : std::nullopt;
  if (group && group->start != link->group_start)
    group.reset();
  const auto creator
    = group ? store.member(link->conv, link->creator) : std::nullopt;
  const invite_facts facts{group ? &*group : nullptr,
                           creator ? &*creator : nullptr,
                           store.is_fenced(source.shard, link->makers)};
  frame::invite_info info{.state = state_of(*link, facts, query.now_ms)};
  info.is_member = group && store.member(link->conv, query.viewer);
  if (group && (creator || link->privileged)) {
    info.title = group->title;
    info.members = group->member_count;
  }
  // The other reservations would only make the page large.
  std::erase_if(link->reservations, [&query](const invite_reservation& held) {
    return held.user != query.viewer;
  });
  info.link = std::move(*link);
  return info;
}

} // namespace caucus
