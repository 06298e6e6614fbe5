// Lists a user's mentions by time. Each conversation contributes two key
// ranges: mentions of the user, and mentions of all members.
#include "actors/reading/lists/loaders.hpp"
#include "model/conversations/mentions.hpp"
#include "model/rights/moderation.hpp"
#include "storage/format/mention_position.hpp"

namespace caucus {

list_ranges ranges_of(const mentions_query& query) {
  list_ranges ranges;
  for (const auto& conv : query.convs)
    for (const auto& user : {query.viewer, storage::all_members})
      ranges.push_back({.table = storage::data_table::mention,
                        .scope = conv.value() + '\0' + user.value() + '\0',
                        .shard = shard_of(conv)});
  return ranges;
}

std::optional<frame::listed_message> load_row(list_source source,
                                              const mentions_query& query,
                                              const std::string& position) {
  const auto [id, seq] = storage::parse_mention_position(position);
  source.work.rows += 2;
  const auto& conv = source.memo.conversation(id, seq);
  const auto& member = source.memo.member(id, query.viewer);
  if (!conv || !member)
    return std::nullopt;
  auto message
    = source.memo.message_for(seen_by(*conv, *member), query.viewer, seq);
  if (!message || !mentions_user(*message, query.viewer))
    return std::nullopt;
  return frame::listed_message{id, std::move(*message)};
}

} // namespace caucus
