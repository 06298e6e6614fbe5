// Answers clients' queries from the tables.
#include "actors/reading/reader_queries.hpp"

#include "actors/reading/page_budget.hpp"
#include "actors/reading/partial_answers.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "net/protocol/frame_codec.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <unordered_map>

namespace caucus {

namespace {

constexpr message_seq seq_end{std::numeric_limits<std::uint64_t>::max()};

/// The message at `seq`. Empty: it was deleted.
std::optional<conv_entry> load_message(storage::state_store& store,
                                       const conv_id& conv, message_seq seq) {
  auto found = store.messages(conv, message_seq{seq.value() - 1},
                              message_seq{seq.value() + 1}, 1, false);
  if (found.empty())
    return std::nullopt;
  return std::move(found.front());
}

/// Gives an `edit_entry` the current body of the edited message.
void fill_body(storage::state_store& store, const conv_id& conv,
               conv_entry& entry) {
  auto* edit = entry.as<edit_entry>();
  if (edit == nullptr)
    return;
  if (auto target = load_message(store, conv, edit->target))
    if (auto* message = target->as<message_entry>())
      edit->body = std::move(message->body);
}

struct entry_range {
  message_seq after;
  message_seq before;
  std::size_t limit = 0;
  bool newest = false; // if not all fit, the newest do
};

/// Reads entries into `out`, in rising order, as long as they fit. Returns
/// whether the range has more.
bool load_entries(storage::state_store& store, const conv_id& conv,
                  const entry_range& range, page_budget& budget,
                  std::vector<conv_entry>& out) {
  // A row has fewer bytes than its JSON. So if the store stops at the bytes,
  // its last row does not fit, and shows that there is more.
  auto found = store.messages(conv, range.after, range.before, range.limit + 1,
                              range.newest, budget.bytes());
  if (range.newest)
    std::ranges::reverse(found);
  for (auto& entry : found) {
    if (out.size() == range.limit)
      break;
    fill_body(store, conv, entry);
    if (!budget.take(net::encoded_size(conv, entry), 1))
      break;
    out.push_back(std::move(entry));
  }
  if (range.newest)
    std::ranges::reverse(out);
  return out.size() < found.size();
}

} // namespace

frame::history_page load_pins(storage::state_store& store,
                              const frame::conv_pins& request) {
  frame::history_page page{.conv = request.conv, .messages = {}};
  const auto row = store.conversation(request.conv);
  auto pins = row ? row->pins : std::vector<message_seq>{};
  if (request.before)
    pins.erase(std::ranges::find(pins, *request.before), pins.end());
  std::reverse(pins.begin(), pins.end());
  page_budget budget;
  for (const auto seq : pins) {
    auto message = load_message(store, request.conv, seq);
    if (!message)
      continue;
    page.more = !budget.take(net::encoded_size(request.conv, *message));
    if (page.more)
      break;
    page.messages.push_back(std::move(*message));
  }
  return page;
}

std::optional<conv_entry> load_entry(storage::state_store& store,
                                     const conv_id& conv, message_seq seq) {
  auto entry = load_message(store, conv, seq);
  if (entry)
    fill_body(store, conv, *entry);
  return entry;
}

frame::conv_added_event added_event(const conv_snapshot& conv) {
  frame::conv_added_event event{*conv.row, people_in(conv.row->conv)};
  if (event.members.empty()) // a group
    for (const auto& member : conv.members)
      event.members.push_back(member.user);
  return event;
}

reading reading_of(const std::vector<conv_entry>& entries) {
  const auto edits
    = std::ranges::count_if(entries, [](const conv_entry& entry) {
        return entry.as<edit_entry>() != nullptr;
      });
  return {.rows = static_cast<std::size_t>(edits), .messages = entries.size()};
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

frame::history_page load_history(storage::state_store& store,
                                 const frame::msg_history& request) {
  auto limit = request.limit == 0 ? limits::history_page_default
                                  : std::size_t{request.limit};
  limit = std::min(limit, limits::history_page_max);
  frame::history_page page{.conv = request.conv, .messages = {}};
  page_budget budget;
  page.more
    = load_entries(store, request.conv,
                   {request.after.value_or(message_seq{}),
                    request.before.value_or(seq_end), limit, !request.after},
                   budget, page.messages);
  return page;
}

namespace {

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
  out.conv = std::move(*row);
  out.peer = peer_in(membership.conv, user); // empty for a group
  if (out.conv.unannounced) // the other user may have created it earlier
    out.conv.created_ms = membership.since_ms;
  // The row was read first: the marks may be newer than the head.
  out.conv.head = std::max({out.conv.head, self->read, self->delivered});
  out.delivered = self->delivered;
  out.read = self->read;
  out.role = self->role;
  const auto deleted = store.deleted_between(
    membership.conv, self->read_ordinal, out.conv.ordinal);
  const auto counted = self->read_ordinal + deleted;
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
    if (row->conv.last_message.value() > 0)
      row->last = load_message(store, membership.conv, row->conv.last_message);
    out.push_back(std::move(*row));
    if (!budget.take(net::encoded_size(out.back())))
      break;
  }
  return out;
}

std::vector<user_row> load_user_page(storage::state_store& store,
                                     const read_user_page& query) {
  // A page has few users of each shard, so this reads few of them at a time.
  constexpr std::size_t step = 8;
  std::vector<user_row> out;
  for (const auto shard : query.shards) {
    auto after = query.after;
    for (bool more = true; more;) {
      auto found = store.users_of(shard, after, step);
      more = found.size() == step;
      after = found.empty() ? after : found.back().user.value();
      add_users(out, std::move(found), query.limit);
      more
        = more && (out.size() < query.limit || after < out.back().user.value());
    }
  }
  return out;
}

std::vector<user_id> load_members(storage::state_store& store,
                                  const std::vector<conv_id>& convs) {
  std::set<user_id> found;
  std::size_t members = 0;
  for (const auto& conv : convs) {
    if (members >= limits::presence_members_max
        || found.size() == limits::presence_peers_max)
      break;
    const auto row = store.conversation(conv);
    if (!row || row->member_count > limits::small_group_members_max)
      continue;
    members += row->member_count;
    for (auto& one : store.members(conv, "", limits::small_group_members_max))
      if (found.size() < limits::presence_peers_max)
        found.insert(std::move(one.user));
  }
  return {found.begin(), found.end()};
}

// -- everything that changed since a client's last visit ----------------------

namespace {

/// Adds the messages after `since`, the oldest first, as many as fit. Without
/// `since` the client does not know the conversation: adds the newest ones.
void fill(storage::state_store& store, std::optional<message_seq> since,
          page_budget& budget, frame::sync_row& row) {
  const auto& conv = row.summary.conv;
  auto limit = budget.messages();
  if (!since)
    limit = std::min(limit, limits::sync_unknown_messages_max);
  auto& all = row.messages;
  load_entries(store, conv.conv,
               {since.value_or(message_seq{}),
                message_seq{conv.head.value() + 1}, limit, !since},
               budget, all);
  if (all.empty())
    row.complete = conv.head == conv.start;
  else
    row.complete = since ? all.back().seq == conv.head
                         : all.front().seq.value() == conv.start.value() + 1;
}

using since_map = std::unordered_map<conv_id, message_seq>;

/// Adds the membership's row, if it has changes. Answers whether the page is
/// full.
bool add_row(storage::state_store& store, const since_map& since,
             page_budget& budget, frame::conv_summary summary,
             std::vector<frame::sync_row>& out) {
  const auto& conv = summary.conv;
  const auto known = since.find(conv.conv);
  if (known != since.end() && conv.head == known->second)
    return false;
  // If the client knows more than the head, an older backup was restored.
  const bool is_known = known != since.end() && known->second < conv.head
                        && !is_former(conv, known->second);
  const bool empty = conv.head == conv.start;
  frame::sync_row row;
  row.summary = std::move(summary);
  if (!budget.take(net::encoded_size(row))) // without its messages
    return true;
  fill(store, is_known ? std::optional{known->second} : std::nullopt, budget,
       row);
  if (row.messages.empty() && !empty && !out.empty())
    return true; // no room for even one
  // A known row is cut only where the page is full.
  const bool cut = is_known && !row.complete;
  out.push_back(std::move(row));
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
    out.more = add_row(store, since, budget, std::move(*summary), out.rows);
    if (out.more)
      break;
  }
  for (const auto& row : out.rows)
    out.work += reading_of(row.messages);
  return out;
}

} // namespace caucus
