// What a conversation keeps in memory: its members, the head of its log, and
// how far each member has read.
#pragma once

#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/log/apply_result.hpp"
#include "model/message.hpp"

#include <algorithm>

namespace caucus {

/// A conversation as of the last commit that its actor has seen. It copies the
/// rows that apply returns, and knows no rule of its own. Plain class.
class conversation_cache {
public:
  using people = std::shared_ptr<const std::vector<user_id>>;

  /// `members` must be sorted by name.
  conversation_cache(conversation_row row, std::vector<member_row> members)
    : row_(std::move(row)), members_(std::move(members)), floor_(row_.last_id) {
    for (const auto& member : members_)
      shared_from_ = std::max(shared_from_, member.first_seq);
    list_people();
  }

  /// Ordinary messages keep only its `head` and `last_id` up to date.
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

  /// The `audience` for a frame with text of the message `seq`.
  [[nodiscard]] std::vector<people> readers_of(message_seq seq) {
    return seq >= shared_from_ ? audience() : select_members(seq, true);
  }

  /// The members whom `readers_of` leaves out. No list if there are none.
  [[nodiscard]] std::vector<people> kept_from(message_seq seq) const {
    return seq >= shared_from_ ? std::vector<people>{}
                               : select_members(seq, false);
  }

  /// Whether its members see each other's marks: true for direct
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

  // -- what was committed -----------------------------------------------------
  // Call these in the order of the log. They return who is a new member.

  std::vector<user_id> update(const written_rows& changes) {
    if (changes.row)
      row_ = *changes.row;
    std::vector<user_id> newcomers;
    for (const auto& changed : changes.members) {
      if (auto* known = find(changed.user)) {
        *known = changed;
      } else {
        insert(members_, changed);
        shared_from_ = std::max(shared_from_, changed.first_seq);
        newcomers.push_back(changed.user);
      }
    }
    if (!newcomers.empty())
      list_newcomers(newcomers);
    if (!changes.removed.empty()) {
      std::erase_if(members_, [&changes](const member_row& row) {
        return std::ranges::binary_search(changes.removed, row.user);
      });
      list_people();
    }
    return newcomers;
  }

  /// The actor does not propose a block itself: see `block_changed`.
  void set_blocked(bool blocked) noexcept { row_.blocked = blocked; }

  std::vector<user_id> update(const entry_result& written) {
    auto newcomers = update(written.changes);
    row_.head = written.entry.seq;
    row_.last_id = std::max(row_.last_id, written.entry.id);
    return newcomers;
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

  std::vector<people> select_members(message_seq seq, bool can_read) const {
    std::vector<user_id> names;
    for (const auto& member : members_)
      if ((seq >= member.first_seq) == can_read)
        names.push_back(member.user);
    if (names.empty())
      return {};
    return {std::make_shared<const std::vector<user_id>>(std::move(names))};
  }

  void list_newcomers(const std::vector<user_id>& users) {
    auto late = latecomers_ ? *latecomers_ : std::vector<user_id>{};
    for (const auto& user : users)
      late.insert(std::ranges::lower_bound(late, user), user);
    if (everyone_->size() <= limits::small_group_members_max
        || late.size() > limits::latecomers_max) {
      list_people();
      return;
    }
    latecomers_ = std::make_shared<const std::vector<user_id>>(std::move(late));
    told_apart_ = 0;
  }

  void list_people() {
    std::vector<user_id> names;
    names.reserve(members_.size());
    for (const auto& member : members_)
      names.push_back(member.user);
    everyone_ = std::make_shared<const std::vector<user_id>>(std::move(names));
    latecomers_ = nullptr;
  }

  conversation_row row_;
  std::vector<member_row> members_; // by name
  people everyone_;
  people latecomers_;          // null: none
  std::size_t told_apart_ = 0; // frames sent to these latecomers
  message_id floor_;
  message_seq shared_from_; // no entry from here on is hidden from anybody
};

} // namespace caucus
