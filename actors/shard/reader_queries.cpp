// Answers clients' queries from the tables.
#include "actors/shard/reader_queries.hpp"

#include "actors/shard/scatter.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <unordered_map>

namespace caucus {

namespace {

constexpr message_seq seq_end{std::numeric_limits<std::uint64_t>::max()};

/// Cuts a page to its limit of bytes. `newest`: keeps the newest messages.
void cut_to_bytes(frame::history_page& page, bool newest) {
  auto& all = page.messages;
  std::size_t bytes = 0;
  std::size_t fit = 0;
  while (fit < all.size()) {
    bytes += page_bytes(newest ? all[all.size() - 1 - fit] : all[fit]);
    if (fit > 0 && bytes > limits::page_bytes_max)
      break;
    ++fit;
  }
  if (fit == all.size())
    return;
  page.more = true;
  const auto beyond = static_cast<std::ptrdiff_t>(all.size() - fit);
  if (newest)
    all.erase(all.begin(), all.begin() + beyond);
  else
    all.erase(all.end() - beyond, all.end());
}

/// The message at `seq`. Empty: it was deleted.
std::optional<stored_message> load_message(storage::state_store& store,
                                           const conv_id& conv,
                                           message_seq seq) {
  auto found = store.messages(conv, message_seq{seq.value() - 1},
                              message_seq{seq.value() + 1}, 1, false);
  if (found.empty())
    return std::nullopt;
  return std::move(found.front());
}

/// Gives an entry of kind `edited` the current body of the edited message.
void fill_body(storage::state_store& store, const conv_id& conv,
               stored_message& entry) {
  if (entry.kind != message_kind::edited)
    return;
  if (auto target = load_message(store, conv, entry.target))
    entry.body = std::move(target->body);
}

frame::history_page load_pins(storage::state_store& store,
                              const frame::msg_history& request) {
  frame::history_page page{.conv = request.conv, .messages = {}};
  const auto row = store.conversation(request.conv);
  auto pins = row ? row->pins : std::vector<message_seq>{};
  if (request.before)
    pins.erase(std::ranges::find(pins, *request.before), pins.end());
  std::reverse(pins.begin(), pins.end());
  for (const auto seq : pins)
    if (auto message = load_message(store, request.conv, seq))
      page.messages.push_back(std::move(*message));
  cut_to_bytes(page, false);
  return page;
}

} // namespace

std::optional<stored_message> load_entry(storage::state_store& store,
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

std::size_t page_bytes(const stored_message& message) noexcept {
  // Roughly the names of fields, numbers, and the conversation's id.
  constexpr std::size_t around = 200;
  auto bytes = around + message.from.value().size() + message.cid.size()
               + message.body.size();
  for (const auto* users : {&message.mentions, &message.users})
    for (const auto& user : *users)
      bytes += user.value().size() + 3;
  for (const auto& one : message.reactions) {
    bytes += one.text.size() + 6;
    for (const auto& user : one.users)
      bytes += user.value().size() + 3;
  }
  return bytes;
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
  if (request.pinned)
    return load_pins(store, request);
  auto limit = request.limit == 0 ? limits::history_page_default
                                  : std::size_t{request.limit};
  limit = std::min(limit, limits::history_page_max);
  const bool newest = !request.after;
  frame::history_page page{.conv = request.conv, .messages = {}};
  page.messages
    = store.messages(request.conv, request.after.value_or(message_seq{}),
                     request.before.value_or(seq_end), limit + 1, newest);
  page.more = page.messages.size() > limit;
  if (page.more) // drops the extra one, which is at the far end
    page.messages.erase(newest ? page.messages.begin()
                               : page.messages.end() - 1);
  for (auto& entry : page.messages)
    fill_body(store, request.conv, entry);
  cut_to_bytes(page, newest);
  return page;
}

namespace {

/// A row of `conv.list`, without the last message. Empty if the conversation
/// does not exist here or the user is not in it. A service or an admin who is
/// not in it gets the row of a new member, who has nothing unread.
std::optional<frame::conv_summary> summarize(storage::state_store& store,
                                             const user_id& user,
                                             const conversation_link& link,
                                             bool privileged = false) {
  auto row = store.conversation(link.conv);
  if (!row)
    return std::nullopt;
  auto self = store.member(link.conv, user);
  if (!self && privileged)
    self = member_row{.user = user,
                      .delivered = row->head,
                      .read = row->head,
                      .read_ordinal = row->ordinal};
  if (!self)
    return std::nullopt;
  frame::conv_summary out;
  out.conv = std::move(*row);
  out.peer = peer_in(link.conv, user); // empty for a group
  if (out.conv.unannounced) // the other user may have created it earlier
    out.conv.created_ms = link.since_ms;
  // The row was read first: the marks may be newer than the head.
  out.conv.head = std::max({out.conv.head, self->read, self->delivered});
  out.delivered = self->delivered;
  out.read = self->read;
  out.role = self->role;
  const auto deleted
    = store.deleted_between(link.conv, self->read_ordinal, out.conv.ordinal);
  const auto counted = self->read_ordinal + deleted;
  out.unread = out.conv.ordinal - std::min(out.conv.ordinal, counted);
  return out;
}

} // namespace

std::vector<frame::conv_summary> load_summaries(storage::state_store& store,
                                                const read_summaries& query) {
  std::vector<frame::conv_summary> out;
  std::size_t bytes = 0;
  for (const auto& link : query.links) {
    auto row = summarize(store, query.user, link, query.privileged);
    if (!row)
      continue;
    if (row->conv.last_message.value() > 0)
      row->last = load_message(store, link.conv, row->conv.last_message);
    bytes += row->last ? page_bytes(*row->last) : 0;
    if (!out.empty() && bytes > limits::page_bytes_max)
      break;
    out.push_back(std::move(*row));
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
  for (const auto& conv : convs) {
    const auto row = store.conversation(conv);
    if (!row || row->member_count > limits::small_group_members_max)
      continue;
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
          sync_room& room, frame::sync_row& row) {
  const auto& conv = row.summary.conv;
  auto limit = room.messages();
  if (!since)
    limit = std::min(limit, limits::sync_unknown_messages_max);
  auto found
    = store.messages(conv.conv, since.value_or(message_seq{}),
                     message_seq{conv.head.value() + 1}, limit, !since);
  if (!since)
    std::reverse(found.begin(), found.end()); // if not all fit, the newest do
  auto& all = row.messages;
  for (auto& message : found) {
    fill_body(store, conv.conv, message);
    if (!room.take(1, page_bytes(message)))
      break;
    all.push_back(std::move(message));
  }
  if (!since)
    std::reverse(all.begin(), all.end());
  if (all.empty())
    row.complete = conv.head == conv.start;
  else
    row.complete = since ? all.back().seq == conv.head
                         : all.front().seq.value() == conv.start.value() + 1;
}

using since_map = std::unordered_map<conv_id, message_seq>;

/// Adds the link's row, if it has news. Answers whether the page is full.
bool add_row(storage::state_store& store, const since_map& since,
             sync_room& room, frame::conv_summary summary,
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
  fill(store, is_known ? std::optional{known->second} : std::nullopt, room,
       row);
  if (row.messages.empty() && !empty && !room.untouched())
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
  sync_room room;
  for (const auto& link : query.links) {
    auto summary = summarize(store, query.user, link);
    if (!summary)
      continue;
    out.more = add_row(store, since, room, std::move(*summary), out.rows);
    if (out.more)
      break;
  }
  return out;
}

} // namespace caucus
