// Rebuilds a conversation of schema 4 or 6 with today's state machine.
#include "storage/convert/conversation_replay.hpp"

#include "support/stop_with.hpp"

#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace caucus::storage {

namespace {

/// Every command is privileged, because the old build has already checked its
/// sender's permissions.
class conversation_replayer {
public:
  conversation_replayer(const early_store& from, const conversation_row& old,
                        offline_store& to)
    : from_(from), old_(old), to_(to) {}

  void run() {
    create();
    scan_entries([this](const early_entry& entry) { replay(entry); });
    std::uint32_t members = 0;
    scan_members([&](const member_row& member) {
      restore_marks(member);
      ++members;
    });
    require(old_.unannounced || members == old_.member_count, "its members");
    require(stand_ins_ == 0, "its edited messages");
    const auto summary = [](const conversation_row& row) {
      return std::tie(row.head, row.ordinal, row.last_message, row.title,
                      row.open, row.data, row.pins, row.member_count,
                      row.owner_count, row.unannounced);
    };
    const auto current = to_.find(new_keys_.conversation(conv_));
    require(current && summary(*current) == summary(old_),
            "its settings and counts");
  }

private:
  void require(bool holds, const std::string& part) const {
    if (!holds)
      from_.stop_damaged("conversation " + conv_.value()
                         + " is inconsistent in " + part);
  }

  void scan_entries(const auto& visit) const {
    from_.scan<early_entry>(old_keys_.message(conv_),
                            [&](std::string_view key, early_entry entry) {
                              entry.seq = message_seq{last_number_of(key)};
                              visit(entry);
                            });
  }

  void scan_members(const auto& visit) const {
    from_.scan<member_row>(old_keys_.member(conv_),
                           [&](std::string_view name, member_row member) {
                             member.user = user_id{std::string{name}};
                             visit(member);
                           });
  }

  /// Derives how the conversation began from its entries and its final state.
  [[nodiscard]] create_conversation find_origin() const {
    create_conversation origin{.conv = conv_,
                               .kind = old_.kind,
                               .creator = old_.creator,
                               .title = old_.title,
                               .now_ms = old_.created_ms,
                               .open = old_.open,
                               .data = old_.data,
                               .privileged = is_named(conv_)};
    if (old_.kind == conv_kind::direct) {
      origin.members = {old_.creator};
      return origin;
    }
    std::map<user_id, bool> was_member; // a user's first entry decides
    bool was_updated = false;
    scan_entries([&](const early_entry& entry) {
      // The first settings are not stored. They only have to differ.
      if (entry.kind == early_entry_kind::updated
          && !std::exchange(was_updated, true))
        origin.open = !entry.on;
      for (const auto& user : entry.users)
        was_member.emplace(user, entry.kind != early_entry_kind::members_added);
    });
    scan_members(
      [&](const member_row& member) { was_member.emplace(member.user, true); });
    for (const auto& [user, is_initial] : was_member)
      if (is_initial)
        origin.members.push_back(user);
    return origin;
  }

  void create() {
    // A deleted conversation had the same id, and this one continues its seqs.
    if (old_.start != message_seq{})
      to_.put(new_keys_.former(conv_),
              former_row{previous_seq(old_.start), {}});
    auto origin = find_origin();
    require(to_.commit(shard_, origin).fresh, "its first members");
    if (old_.kind != conv_kind::direct)
      return;
    if (!old_.unannounced) // an empty import makes both users members
      to_.commit(shard_, import_messages{conv_, {}, true});
    else // the other user may have opened it too
      scan_members([&](const member_row& member) {
        origin.creator = member.user;
        origin.members = {member.user};
        to_.commit(shard_, origin);
      });
  }

  /// Only a message's last body is stored. Until its last edit or its deletion,
  /// a distinct stand-in makes each edit a change. No real body starts with #.
  static std::string stand_in(const early_entry& entry) {
    return "#" + std::to_string(entry.seq.value());
  }

  [[nodiscard]] command make_message(early_entry entry) {
    if (entry.changed != message_id{}) {
      entry.body = stand_in(entry);
      ++stand_ins_;
    }
    if (entry.on)
      return import_messages{conv_, {to_imported(entry)}, true};
    return append_message{conv_,          entry.from, entry.cid, entry.body,
                          entry.mentions, entry.id,   entry.ts,  true};
  }

  [[nodiscard]] std::string body_after(const early_entry& edit) {
    const auto message
      = from_.find<early_entry>(old_keys_.message(conv_, edit.target));
    if (!message || message->changed != edit.id)
      return stand_in(edit);
    --stand_ins_;
    return message->body;
  }

  [[nodiscard]] command make_command(const early_entry& entry) {
    const auto& from = entry.from;
    const auto id = entry.id;
    const auto ts = entry.ts;
    switch (entry.kind) {
      case early_entry_kind::message: break;
      case early_entry_kind::edited:
        return edit_message{conv_, from, entry.target, body_after(entry),
                            id,    {},   ts,           true};
      case early_entry_kind::deleted:
        --stand_ins_;
        return delete_message{conv_, from, entry.target, id, ts, true};
      case early_entry_kind::reaction:
        return react_message{conv_, from, entry.target, entry.text, entry.on,
                             id,    {},   ts,           true};
      case early_entry_kind::pinned:
        return pin_message{conv_, from, entry.target, entry.on, id, ts, true};
      case early_entry_kind::members_added:
        return add_group_members{conv_, from, entry.users, id, ts, true};
      case early_entry_kind::members_removed:
        return remove_group_members{conv_, from, entry.users, id, ts, true};
      case early_entry_kind::roles:
        return set_roles{conv_, from, entry.users, entry.role, id, ts, true};
      case early_entry_kind::updated:
        return update_conversation{conv_, from, entry.text, entry.on,
                                   id,    ts,   true,       entry.body};
    }
    return make_message(entry);
  }

  void replay(const early_entry& entry) {
    const auto result = to_.commit(shard_, make_command(entry));
    message_seq stored{};
    if (const auto* written = result.as<entry_result>())
      stored = written->entry.seq;
    else if (const auto* imported = result.as<import_result>())
      stored = imported->changes.row.value_or(conversation_row{}).head;
    require(stored == entry.seq, "entry " + std::to_string(entry.seq.value()));
    // The author may have used the same key again after it had expired.
    if (entry.kind == early_entry_kind::message)
      to_.erase(new_keys_.dedupe(conv_, entry.from, entry.cid));
  }

  void restore_marks(const member_row& member) {
    const auto& user = member.user;
    if (const auto& shown = member.shown)
      to_.commit(shard_,
                 advance_mark{conv_, user, shown->delivered, shown->read});
    to_.commit(shard_, advance_mark{conv_, user, member.delivered, member.read,
                                    member.shown.has_value()});
    const auto current = to_.find(new_keys_.member(conv_, user));
    require(current && current->role == member.role
              && current->read == member.read
              && current->delivered == member.delivered,
            "the member " + user.value());
  }

  const early_store& from_;
  const conversation_row& old_;
  offline_store& to_;
  const conv_id& conv_ = old_.conv;
  shard_id shard_ = shard_of(conv_);
  data_keys old_keys_ = from_.keys(shard_);
  const data_keys& new_keys_ = to_.keys(shard_);
  std::int64_t stand_ins_ = 0; // messages that still lack their last body
};

} // namespace

void replay_conversation(const early_store& from, const conversation_row& old,
                         offline_store& to) {
  conversation_replayer{from, old, to}.run();
}

} // namespace caucus::storage
