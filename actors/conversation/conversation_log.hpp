// What a conversation keeps in memory: its members, the head of its log, and
// how far each member has read.
#pragma once

#include "model/frames/frame.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/message.hpp"

#include <algorithm>

namespace caucus {

/// A conversation as of the last commit that its actor has seen. The actor
/// reports what was committed, and asks who may do what. The store makes the
/// final checks, and gives a message its `seq`. Plain class.
class conversation_log {
public:
  using people = std::shared_ptr<const std::vector<user_id>>;

  /// `members` must be sorted by name.
  conversation_log(conversation_row row, std::vector<member_row> members)
    : row_(std::move(row)), members_(std::move(members)), floor_(row_.last_id) {
    row_.member_count = static_cast<std::uint32_t>(members_.size());
    count_owners();
    list_people();
  }

  [[nodiscard]] const conversation_row& row() const noexcept { return row_; }

  [[nodiscard]] message_seq head() const noexcept { return row_.head; }

  /// The member's row. Null: not a member.
  [[nodiscard]] const member_row* member(const user_id& user) const {
    const auto i
      = std::ranges::lower_bound(members_, user, {}, &member_row::user);
    return i != members_.end() && i->user == user ? &*i : nullptr;
  }

  /// All members of a direct conversation or small group. A large group's list
  /// lacks the newest members: it would cost too much to send every node a new
  /// list of thousands of names whenever somebody joins.
  [[nodiscard]] const people& everyone() const noexcept { return everyone_; }

  /// All members, in one or two lists, for a frame that is sent now. The first
  /// list rarely changes, so that links and relays can cache it.
  [[nodiscard]] std::vector<people> audience() {
    if (!latecomers_)
      return {everyone_};
    if (++told_apart_ > limits::latecomers_max) {
      list_people();
      return {everyone_};
    }
    return {everyone_, latecomers_};
  }

  /// Whether its members see each other's marks and typing: true for direct
  /// conversations and groups up to `limits::small_group_members_max`.
  [[nodiscard]] bool is_small() const noexcept {
    return is_direct() || members_.size() <= limits::small_group_members_max;
  }

  [[nodiscard]] bool is_direct() const noexcept {
    return row_.kind == conv_kind::direct;
  }

  /// Members after `after` in name order, at most `limit`, with their marks as
  /// `reader` may see them.
  [[nodiscard]] std::vector<member_row>
  page(const user_id& reader, std::string_view after, std::size_t limit) const {
    const auto first
      = std::upper_bound(members_.begin(), members_.end(), after,
                         [](std::string_view name, const member_row& row) {
                           return name < row.user.value();
                         });
    const auto left = static_cast<std::size_t>(members_.end() - first);
    std::vector<member_row> rows{
      first, first + static_cast<std::ptrdiff_t>(std::min(left, limit))};
    for (auto& row : rows)
      if (row.shown && row.user != reader) {
        row.delivered = row.shown->delivered;
        row.read = row.shown->read;
      }
    if (row_.unannounced) { // hides whether the other one knows of it
      const auto other = peer_in(row_.conv, reader);
      if (member(other) == nullptr && other.value() > after)
        insert(rows, {.user = other});
    }
    return rows;
  }

  // -- ids --------------------------------------------------------------------
  // Ids rise within a conversation, even if some are never committed.

  /// The next message's id must be above this one.
  [[nodiscard]] message_id floor() const noexcept { return floor_; }

  /// Call this when a message gets an id, even if it is never committed.
  void issued(message_id id) noexcept { floor_ = std::max(floor_, id); }

  // -- marks ------------------------------------------------------------------
  // A mark is how far a member has received or read the conversation.

  using marks = mark_pair;

  /// The marks that the command asks for, but never beyond the head.
  [[nodiscard]] marks wanted(const frame::mark_set& request) const noexcept {
    const auto seq = std::min(request.seq, row_.head);
    return {seq, request.read ? seq : message_seq{}};
  }

  /// Whether `target` changes the marks of `user`. Only members have marks.
  /// Others see `hidden` marks only together with the next one that is not
  /// hidden.
  [[nodiscard]] bool moves(const user_id& user, const marks& target,
                           bool hidden = false) const {
    const auto* row = member(user);
    return row != nullptr
           && (target.delivered > row->delivered || target.read > row->read
               || (row->shown && !hidden));
  }

  /// Stores committed marks. They only move forward.
  void advanced(const user_id& user, const marks& target, bool hidden = false) {
    auto* row = find(user);
    if (row == nullptr)
      return;
    if (!hidden)
      row->shown.reset();
    else if (!row->shown)
      row->shown = mark_pair{row->delivered, row->read};
    row->read = std::max(row->read, target.read);
    row->delivered = std::max({row->delivered, target.delivered, row->read});
  }

  // -- entries that were committed --------------------------------------------
  // Call these in the order of `seq`.

  /// Moves the head. A message also moves its sender's marks, other entries
  /// change members, roles or the group's title.
  void entered(const stored_message& entry) {
    row_.head = std::max(row_.head, entry.seq);
    row_.last_id = std::max(row_.last_id, entry.id);
    issued(entry.id);
    switch (entry.kind) {
      case message_kind::message:
        row_.unannounced = false;
        advanced(entry.from, {entry.seq, entry.seq});
        break;
      case message_kind::members_added: add(entry); break;
      case message_kind::members_removed: remove(entry); break;
      case message_kind::roles: set_roles(entry); break;
      case message_kind::updated:
        row_.title = entry.text;
        row_.open = entry.on;
        row_.data = entry.body;
        break;
      default: break; // about messages, which are not kept here
    }
  }

  /// Adds members to a direct conversation.
  void admit(const std::vector<user_id>& users) {
    for (const auto& user : users)
      if (member(user) == nullptr)
        insert(members_, {.user = user});
    list_people();
  }

private:
  /// Keeps `rows` sorted by name.
  static void insert(std::vector<member_row>& rows, member_row row) {
    const auto i
      = std::ranges::lower_bound(rows, row.user, {}, &member_row::user);
    rows.insert(i, std::move(row));
  }

  member_row* find(const user_id& user) {
    return const_cast<member_row*>(member(user));
  }

  /// As in the store, the first user to join an empty group becomes its owner.
  void add(const stored_message& entry) {
    auto late = latecomers_ ? *latecomers_ : std::vector<user_id>{};
    for (const auto& user : entry.users) {
      if (member(user) != nullptr)
        continue;
      member_row fresh{.user = user, .delivered = entry.seq, .read = entry.seq};
      if (row_.member_count == 0 && !is_named(row_.conv)) {
        fresh.role = member_role::owner;
        ++row_.owner_count;
      }
      insert(members_, std::move(fresh));
      ++row_.member_count;
      late.insert(std::ranges::lower_bound(late, user), user);
    }
    if (late.empty())
      return;
    if (everyone_->size() <= limits::small_group_members_max
        || late.size() > limits::latecomers_max) {
      list_people();
      return;
    }
    latecomers_ = std::make_shared<const std::vector<user_id>>(std::move(late));
    told_apart_ = 0;
  }

  void remove(const stored_message& entry) {
    std::erase_if(members_, [&](const member_row& row) {
      return std::ranges::binary_search(entry.users, row.user);
    });
    count_owners();
    row_.member_count = static_cast<std::uint32_t>(members_.size());
    list_people();
  }

  void set_roles(const stored_message& entry) {
    for (const auto& user : entry.users)
      if (auto* row = find(user))
        row->role = entry.role;
    count_owners();
  }

  void list_people() {
    std::vector<user_id> names;
    names.reserve(members_.size());
    for (const auto& member : members_)
      names.push_back(member.user);
    everyone_ = std::make_shared<const std::vector<user_id>>(std::move(names));
    latecomers_ = nullptr;
  }

  void count_owners() {
    row_.owner_count = static_cast<std::uint32_t>(
      std::ranges::count(members_, member_role::owner, &member_row::role));
  }

  conversation_row row_;
  std::vector<member_row> members_; // by name
  people everyone_;
  people latecomers_;          // null: none
  std::size_t told_apart_ = 0; // frames sent to these latecomers
  message_id floor_;
};

} // namespace caucus
