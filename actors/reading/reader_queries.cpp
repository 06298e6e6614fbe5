// Answers clients' queries from the tables.
#include "actors/reading/reader_queries.hpp"

#include "actors/reading/history.hpp"
#include "actors/reading/page_budget.hpp"
#include "actors/reading/partial_answers.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/rights/moderation.hpp"
#include "net/protocol/frame_codec.hpp"

#include <algorithm>
#include <set>
#include <unordered_map>

namespace caucus {

frame::conv_added_event added_event(const conv_snapshot& conv) {
  frame::conv_added_event event{*conv.row, people_in(conv.row->conv)};
  if (event.members.empty()) // a group
    for (const auto& member : conv.members)
      event.members.push_back(member.user);
  return event;
}

conv_snapshot load_conversation(storage::state_store& store,
                                const read_conversation& query) {
  conv_snapshot out;
  out.row = store.conversation(query.conv);
  if (out.row
      && !(query.only_few
           && out.row->member_count > limits::small_group_members_max))
    out.members = store.members(query.conv, "", limits::members_max);
  return out;
}

namespace {

/// How many messages the member has read, or can no longer read.
std::uint64_t passed_ordinal(storage::state_store& store,
                             const conversation_row& conv,
                             const member_row& member) {
  const auto unread = member.unread.value_or(
    unread_mark{next_seq(member.read), member.read_ordinal});
  if (unread.from > conv.first_seq || next_seq(conv.start) >= conv.first_seq)
    return unread.read_ordinal;
  const auto first = store.entry(conv, conv.first_seq);
  return first ? first->ordinal - (first->is_counted() ? 1 : 0) : conv.ordinal;
}

/// A row of `conv.list`, without the last message. Empty if the conversation
/// does not exist here or the user is not in it. A service or an admin who is
/// not in it gets the row of a new member, who has nothing unread.
std::optional<frame::conv_summary> summarize(storage::state_store& store,
                                             const user_id& user,
                                             const membership_row& membership,
                                             bool privileged = false) {
  auto row = store.conversation(membership.conv);
  if (!row)
    return std::nullopt;
  auto self = store.member(membership.conv, user);
  if (!self && privileged)
    self = member_row{.user = user,
                      .delivered = row->head,
                      .read = row->head,
                      .read_ordinal = row->ordinal};
  if (!self)
    return std::nullopt;
  frame::conv_summary out;
  out.conv = privileged ? std::move(*row) : seen_by(std::move(*row), *self);
  out.peer = peer_in(membership.conv, user); // empty for a group
  if (out.conv.unannounced) // the other user may have created it earlier
    out.conv.created_ms = membership.since_ms;
  // The row was read first: the marks may be newer than the head.
  out.conv.head = std::max({out.conv.head, self->read, self->delivered});
  out.delivered = self->delivered;
  out.read = self->read;
  out.role = self->role;
  out.muted_until_ms = self->muted_until_ms;
  out.notify = self->notify;
  out.unread_from = self->unread.value_or(unread_mark{}).from;
  out.mentioned_by = self->mentioned_by;
  drop_up_to(out.mentioned_by, previous_seq(out.conv.first_seq));
  const auto passed = passed_ordinal(store, out.conv, *self);
  const auto counted
    = passed + store.deleted_between(membership.conv, passed, out.conv.ordinal);
  out.unread = out.conv.ordinal - std::min(out.conv.ordinal, counted);
  return out;
}

} // namespace

std::vector<frame::conv_summary> load_summaries(storage::state_store& store,
                                                const read_summaries& query) {
  std::vector<frame::conv_summary> out;
  page_budget budget;
  for (const auto& membership : query.memberships) {
    auto row = summarize(store, query.user, membership, query.privileged);
    if (!row)
      continue;
    row->last = store.message(row->conv, row->conv.last_message);
    out.push_back(std::move(*row));
    if (!budget.take(net::encoded_size(out.back())))
      break;
  }
  return out;
}

std::vector<user_id> load_members(storage::state_store& store,
                                  const read_members& query) {
  const auto is_wanted = [&](const conversation_row& conv) {
    return query.member.value().empty()
             ? conv.member_count <= limits::small_group_members_max
             : store.member(conv.conv, query.member).has_value();
  };
  std::set<user_id> found;
  std::size_t members = 0;
  for (const auto& conv : query.convs) {
    if (members >= limits::presence_members_max
        || found.size() == query.limit())
      break;
    const auto row = store.conversation(conv);
    if (!row || !is_wanted(*row))
      continue;
    const auto& among = query.among;
    if (!among.empty() && among.size() < row->member_count) {
      members += among.size();
      for (const auto& user : among)
        if (store.member(conv, user))
          found.insert(user);
      continue;
    }
    members += row->member_count;
    for (auto& one : store.members(conv, "", limits::members_max))
      if (found.size() < query.limit()
          && (among.empty() || std::ranges::binary_search(among, one.user)))
        found.insert(std::move(one.user));
  }
  return {found.begin(), found.end()};
}

// -- everything that changed since a client's last visit ----------------------

namespace {

/// Appends move no head, so the client may lack text of any open message that
/// it knows. Those after the row's range come with the next page.
void add_unfinished(history_reader& reader, frame::sync_row& row) {
  frame::msg_get wanted{row.summary.conv.conv, row.summary.conv.streams};
  std::erase_if(wanted.seqs, [&row](message_seq seq) {
    return seq >= row.range.from
           || (row.changed
               && std::ranges::binary_search(*row.changed, seq, {},
                                             &conv_entry::seq));
  });
  auto page = reader.read(wanted);
  row.unfinished = std::move(page.messages);
  row.more_unfinished = page.more;
}

/// Catches up from `since`, as far as it fits. Without `since` the client does
/// not know the conversation: adds the newest messages.
reading fill(storage::state_store& store, std::optional<message_seq> since,
             page_budget& budget, frame::sync_row& row) {
  const auto& conv = row.summary.conv;
  history_reader reader{store, conv, budget};
  auto page
    = since ? reader.read_after(*since, budget.messages())
            : reader.read_before(
              next_seq(conv.head),
              std::min(budget.messages(), limits::sync_unknown_messages_max));
  row.messages = std::move(page.messages);
  row.changed = std::move(page.changed);
  row.range = *page.range;
  row.complete = !page.more;
  if (!conv.streams.empty())
    add_unfinished(reader, row);
  return reader.work();
}

using since_map = std::unordered_map<conv_id, message_seq>;

/// Adds the membership's row, if it has changes. Answers whether the page is
/// full.
bool add_row(storage::state_store& store, const since_map& since,
             page_budget& budget, frame::conv_summary summary, sync_rows& out) {
  const auto& conv = summary.conv;
  const auto known = since.find(conv.conv);
  const bool has_open
    = !conv.streams.empty() && conv.streams.back() >= conv.first_seq;
  if (known != since.end() && conv.head == known->second && !has_open)
    return false;
  // If the client knows more than the head, an older backup was restored.
  const bool is_known = known != since.end() && known->second <= conv.head
                        && !is_former(conv, known->second);
  // Without its messages, but with room for all other fields.
  frame::sync_row row{.summary = {},
                      .messages = {},
                      .range = {next_seq(conv.head), conv.head},
                      .changed = std::vector<conv_entry>{}};
  row.summary = std::move(summary);
  if (!budget.take(net::encoded_size(row)))
    return true;
  out.work += fill(
    store, is_known ? std::optional{known->second} : std::nullopt, budget, row);
  if (row.range.size() == 0 && !row.complete && !out.rows.empty())
    return true; // no room for even one
  if (row.more_unfinished && !out.rows.empty())
    return true; // the next page has more room
  // A known row is cut only where the page is full.
  const bool cut = is_known && !row.complete;
  out.rows.push_back(std::move(row));
  return cut;
}

} // namespace

sync_rows load_sync(storage::state_store& store, const read_sync& query) {
  const since_map since{query.since.begin(), query.since.end()};
  sync_rows out;
  auto budget = page_budget::of_sync();
  for (const auto& membership : query.memberships) {
    out.work.rows += summary_rows;
    auto summary = summarize(store, query.user, membership);
    if (!summary)
      continue;
    out.more = add_row(store, since, budget, std::move(*summary), out);
    if (out.more)
      break;
  }
  return out;
}

} // namespace caucus
