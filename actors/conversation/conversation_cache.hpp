// A conversation's in-memory state: members, latest seq and read positions.
#pragma once

#include "model/conversations/large_groups.hpp"
#include "model/conversations/message.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/log/apply_result.hpp"

#include <algorithm>
#include <map>
#include <memory>

namespace caucus {

/// A conversation as of the last commit that its actor has seen. The cache only
/// copies rows returned by the state machine, and never derives changes itself.
/// For a large group, it holds only the members loaded on demand.
class conversation_cache {
public:
  using shared_users = std::shared_ptr<const std::vector<user_id>>;

  /// The recipients of an event. The fields match those of the `fan_out` actor
  /// message.
  struct receivers {
    shared_users users = std::make_shared<const std::vector<user_id>>();
    std::optional<group_audience> group{};
    bool joins = false;
  };

  conversation_cache(conversation_row row,
                     const std::vector<member_row>& members)
    : row_(std::move(row)), floor_(row_.last_id) {
    add_loaded(members);
    list_users();
  }

  /// Some fields may be stale: an ordinary message updates only the cached
  /// latest seq (`head`) and latest message id (`last_id`).
  [[nodiscard]] const conversation_row& row() const noexcept { return row_; }

  [[nodiscard]] message_seq head() const noexcept { return row_.head; }

  /// Whether all members are cached, which is false for large groups.
  [[nodiscard]] bool is_complete() const noexcept {
    return !uses_channel(row_);
  }

  /// Returns null if the user is not a member or is not cached. The actor
  /// always loads the caller's membership before it handles a request.
  [[nodiscard]] const member_row* member(const user_id& user) const {
    const auto i = members_.find(user);
    return i == members_.end() ? nullptr : &i->second;
  }

  /// Caches members read from disk. Keeps members already cached, whose data
  /// may be newer.
  void add_loaded(const std::vector<member_row>& members) {
    for (const auto& member : members)
      members_.try_emplace(member.user, member);
  }

  /// Returns all members. Large groups are only partly cached, so the result is
  /// valid only while `is_complete`, and immediately after the update that
  /// makes a group large.
  [[nodiscard]] const shared_users& everyone() const noexcept {
    return everyone_;
  }

  /// The members who may read the message or other conversation entry at `seq`.
  /// A non-zero `kept_from` selects those from whom that earlier seq is hidden.
  [[nodiscard]] receivers readers_of(message_seq seq,
                                     message_seq kept_from = {}) const {
    if (!is_complete())
      return {.group = group_audience{.last_removal = row_.last_removal,
                                      .readers_of = seq,
                                      .kept_from = kept_from}};
    return {list_readers(seq, kept_from)};
  }

  /// Like `readers_of`, but always by name. Valid only when `everyone` is.
  [[nodiscard]] shared_users list_readers(message_seq seq,
                                          message_seq kept_from) const {
    if (seq >= shared_from_ && kept_from == message_seq{})
      return everyone_;
    const group_audience wanted{.readers_of = seq, .kept_from = kept_from};
    std::vector<user_id> names;
    for (const auto& [user, member] : members_)
      if (wanted.includes(member.first_seq))
        names.push_back(user);
    return std::make_shared<const std::vector<user_id>>(std::move(names));
  }

  /// Whether members see each other's receipts: true for direct conversations
  /// and for groups of up to `limits::small_group_members_max` members.
  [[nodiscard]] bool is_small() const noexcept {
    return is_direct() || row_.member_count <= limits::small_group_members_max;
  }

  [[nodiscard]] bool is_direct() const noexcept {
    return row_.kind == conv_kind::direct;
  }

  /// Returns up to `limit` members after `after`, ordered by user id, with the
  /// read positions that `reader` may see. `among` is an optional sorted
  /// filter.
  [[nodiscard]] std::vector<member_row>
  page(const user_id& reader, std::string_view after, std::size_t limit,
       const std::vector<user_id>& among = {}) const {
    const auto is_wanted = [&among](const user_id& user) {
      return among.empty() || std::ranges::binary_search(among, user);
    };
    std::vector<member_row> rows;
    rows.reserve(std::min(limit, members_.size()));
    for (auto i = members_.upper_bound(user_id{std::string{after}});
         i != members_.end() && rows.size() < limit; ++i)
      if (is_wanted(i->first))
        rows.push_back(i->second);
    for (auto& row : rows)
      if (row.shown && row.user != reader) {
        row.delivered = row.shown->delivered;
        row.read = row.shown->read;
      }
    if (row_.unannounced) { // hide whether the peer has opened the conversation
      const auto other = peer_in(row_.conv, reader);
      if (member(other) == nullptr && other.value() > after && is_wanted(other))
        insert(rows, {.user = other});
    }
    return rows;
  }

  // -- message ids ------------------------------------------------------------

  /// The next message id must exceed this value. Ids increase within a
  /// conversation, even if some are never committed.
  [[nodiscard]] message_id floor() const noexcept { return floor_; }

  /// Call this when a message gets an id, even if it is never committed.
  void issued(message_id id) noexcept { floor_ = std::max(floor_, id); }

  // Call the `update` overloads for each committed change, in Raft log order.
  // They return the newly added members, except in a large group.

  std::vector<user_id> update(const written_rows& changes) {
    const bool was_complete = is_complete();
    if (changes.row)
      row_ = *changes.row;
    const bool has_shrunk = !was_complete && is_complete();
    if (has_shrunk)
      members_.clear(); // loaded rows may be newer than this update
    std::vector<user_id> newcomers;
    for (const auto& changed : changes.members)
      if (members_.insert_or_assign(changed.user, changed).second
          && was_complete)
        newcomers.push_back(changed.user);
    for (const auto& user : changes.removed)
      members_.erase(user);
    if (!newcomers.empty() || (is_complete() && !changes.removed.empty()))
      list_users();
    return newcomers;
  }

  /// Records whether one user of a direct conversation has blocked the other.
  /// This bypasses `update`, because another actor commits that change (see
  /// `block_changed`).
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

  void list_users() {
    std::vector<user_id> names;
    names.reserve(members_.size());
    for (const auto& [user, member] : members_) {
      names.push_back(user);
      shared_from_ = std::max(shared_from_, member.first_seq);
    }
    everyone_ = std::make_shared<const std::vector<user_id>>(std::move(names));
  }

  conversation_row row_;
  std::map<user_id, member_row> members_;
  shared_users everyone_;
  message_id floor_;
  message_seq shared_from_; // all members can read entries from this seq on
};

} // namespace caucus
