// Lists a user's followed threads. Each conversation contributes one sorted key
// range, so the cost of a page does not depend on the number of threads.
#include "actors/reading/lists/loaders.hpp"
#include "model/conversations/conv_rules.hpp"
#include "model/rights/moderation.hpp"
#include "storage/format/follow_position.hpp"

#include <set>

namespace caucus {

namespace {

frame::thread_status load_thread_status(storage::state_store& store,
                                        const conversation_row& conv,
                                        const member_row& member,
                                        message_seq root) {
  const auto listed = replies_in(member.unread_replies, root, conv.first_seq);
  frame::thread_status status{
    .conv = conv.conv,
    .thread = root,
    .read = implied_read_position(listed, conv.head),
    .unread = count_replies(listed),
    .has_mention = std::ranges::any_of(listed, &unread_reply::is_mention)};
  if (const auto follow = store.follow(conv.conv, member.user, root)) {
    status.is_following = true;
    status.read = follow->read;
    status.unread = std::max<std::uint64_t>(status.unread, follow->unread);
  } else if (!store.has_thread_row(conv.conv, root)) {
    const auto first = store.message(conv, root);
    status.is_following
      = first && first->is_message()
        && std::ranges::count(find_participants(conv.conv, *first), member.user)
             > 0;
  }
  return status;
}

} // namespace

list_ranges ranges_of(const threads_query& query) {
  list_ranges ranges;
  if (query.thread == message_seq{})
    for (const auto& conv : query.convs)
      ranges.push_back(
        {.table = storage::data_table::follow_index,
         .scope = conv.value() + '\0' + query.viewer.value() + '\0',
         .shard = shard_of(conv)});
  return ranges;
}

/// Adds the threads that are unread without a `follow_row`: replies from before
/// the upgrade to 1.1, and mentions in a thread that the user does not follow.
std::vector<std::string> find_positions(list_source source,
                                        const threads_query& query) {
  std::vector<std::string> positions;
  for (const auto& conv : query.convs) {
    if (shard_of(conv) != source.shard)
      continue;
    if (query.thread != message_seq{})
      return {storage::follow_position(conv, query.thread, {})};
    std::set<message_seq> roots;
    if (const auto member = source.store.member(conv, query.viewer))
      for (const auto& reply : member->unread_replies)
        roots.insert(reply.thread);
    source.work.rows += 1 + roots.size();
    for (const auto root : roots)
      if (!source.store.follow(conv, query.viewer, root))
        positions.push_back(
          storage::follow_position(conv, root, {.is_unread = true}));
  }
  return positions;
}

std::optional<frame::listed_thread> load_row(list_source source,
                                             const threads_query& query,
                                             const std::string& position) {
  const auto [id, root] = storage::parse_follow_position(position);
  auto& store = source.store;
  source.work.rows += 5;
  const auto& whole = source.memo.conversation(id, root);
  const auto& member = source.memo.member(id, query.viewer);
  if (!whole || !member)
    return std::nullopt;
  const auto conv = seen_by(*whole, *member);
  frame::listed_thread row{load_thread_status(store, conv, *member, root)};
  if (query.thread != message_seq{})
    return row;
  if (!row.status.is_following && row.status.unread == 0)
    return std::nullopt;
  row.root = source.memo.message_for(conv, query.viewer, root);
  for (const auto seq :
       store.replies(id, root, conv.first_seq, next_seq(conv.head), 1, true))
    row.last = source.memo.message_for(conv, query.viewer, seq);
  return row;
}

} // namespace caucus
