// The entries of a conversation's log, as they are stored and as clients get
// them. An entry is a header and one struct for each kind.
//
// A new kind takes an unused `wire_id`. A new field goes at the end of its
// struct and has a default (support/codec.hpp).
#pragma once

#include "model/conversations/buttons.hpp"
#include "model/conversations/link_preview.hpp"
#include "model/conversations/message.hpp"
#include "model/conversations/stream.hpp"
#include "support/large_variant.hpp"
#include "support/version_marks.hpp"

#include <concepts>

namespace caucus {

/// Who put the same reaction on a message, in name order.
struct reaction_row {
  std::string text{};
  std::vector<user_id> users{};

  bool operator==(const reaction_row&) const = default;
};

/// The place of a message in its thread. A reply has the first three fields,
/// and the thread's first message has `replies`.
struct thread_place {
  message_seq reply_to{};
  message_seq root{};             // the thread's first message
  std::uint32_t reply_number = 0; // 1, 2, ... within the thread
  std::uint32_t replies = 0;      // deleted ones too
  bool is_thread_only = false;    // a reply that the room does not show
  /// Who wrote or was mentioned in the thread so far. Only in its first
  /// message, and with `is_thread_only`.
  std::vector<user_id> participants{};

  static constexpr std::tuple added_fields{
    added_field{&thread_place::is_thread_only, 3},
    added_field{&thread_place::participants, 3}};

  bool operator==(const thread_place&) const = default;
};

/// Whom `@here` and `@everyone` mention. Numbers are on disk: never renumber.
enum class mention_scope : std::uint8_t {
  here = 0,
  everyone = 1,
  last = everyone
};

[[nodiscard]] constexpr std::string_view
to_string(mention_scope value) noexcept {
  return name_in({"here", "everyone"}, value);
}

/// Which mentions apply takes from `body.text`. Numbers are on disk.
enum class text_mentions : std::uint8_t {
  none = 0,
  users = 1,
  all = 2,
  last = all
};

/// A message as it is now. Later entries about it change this row too.
struct message_entry {
  static constexpr unsigned wire_id = 0;

  std::string cid{};  // the client's own id
  std::string body{}; // the client's JSON object, byte for byte
  std::vector<user_id> mentions{};
  /// An imported message is never unread, and has no `ordinal` of its own.
  bool imported = false;
  std::optional<unix_ms> edited_ms{}; // of the newest edit
  std::vector<reaction_row> reactions{};
  bool pinned = false; // its seq is in conversation_row::pins
  std::optional<thread_place> thread{};
  std::vector<attachment> files{};
  /// Not empty: an incoming hook has posted the message, under this name.
  std::string hook{};
  std::optional<stream_state> stream{}; // empty: it was sent at once
  user_id hook_creator{};
  std::optional<mention_scope> mentions_all{};
  user_id
    reply_to_user{}; // empty: no reply, or one to the author's own message
  std::optional<button_set> buttons{};
  std::optional<link_card> card{}; // only while the text has its link

  static constexpr std::tuple added_fields{
    added_field{&message_entry::card, 3},
    added_field{&message_entry::mentions_all, 3},
    added_field{&message_entry::reply_to_user, 3},
    added_field{&message_entry::hook_creator, 3},
    added_field{&message_entry::buttons, 3}};

  /// Its text is still in rows of its own. Apply and the store fill it in.
  [[nodiscard]] bool is_open() const noexcept {
    return stream && stream->status == stream_status::open;
  }

  bool operator==(const message_entry&) const = default;
};

/// Takes the place of a `message_entry` that was deleted.
struct tombstone_entry {
  static constexpr unsigned wire_id = 1;

  std::string cid{};
  bool imported = false;
  unix_ms deleted_ms = 0;
  std::optional<thread_place> thread{};

  bool operator==(const tombstone_entry&) const = default;
};

/// The message `target` got another body.
struct edit_entry {
  static constexpr unsigned wire_id = 2;

  message_seq target{};
  /// The body that the message has now, if it still exists. Never on disk, so
  /// that a deletion has only one row to erase: apply and readers fill it in.
  std::optional<std::string> body{};
  /// Present: this is no edit, but the close of a streamed message.
  std::optional<stream_state> stream{};
  /// Present: the edit has replaced the message's mentions with these two.
  std::optional<std::vector<user_id>> mentions{};
  std::optional<mention_scope> mentions_all{};
  bool removes_card = false; // the link has left the text

  static constexpr std::tuple added_fields{
    added_field{&edit_entry::removes_card, 3},
    added_field{&edit_entry::mentions, 3},
    added_field{&edit_entry::mentions_all, 3}};

  bool operator==(const edit_entry&) const = default;
};

/// The message `target` became a tombstone.
struct deletion_entry {
  static constexpr unsigned wire_id = 3;

  message_seq target{};

  bool operator==(const deletion_entry&) const = default;
};

struct reaction_entry {
  static constexpr unsigned wire_id = 4;

  message_seq target{};
  std::string text{};
  bool added = true; // false: taken off

  bool operator==(const reaction_entry&) const = default;
};

struct pin_entry {
  static constexpr unsigned wire_id = 5;

  message_seq target{};
  bool pinned = true; // false: taken off

  bool operator==(const pin_entry&) const = default;
};

/// `from` has clicked a button of the message `target`.
struct click_entry {
  static constexpr unsigned wire_id = 180;
  static constexpr version_number added_in = 3;

  message_seq target{};
  std::string action{}; // empty: the vote was taken back, or erased
  bool is_once = false; // the message has `once`, and this click has won
  /// The counts that the poll has now. Never on disk, where they would reveal
  /// an erased vote: apply and readers fill them in.
  std::vector<std::uint32_t> counts{};
  // Only with `is_once`, as in `button_decision`.
  std::optional<credential_kind> credential{};
  user_id key{};
  unix_ms edited_ms = 0;

  static constexpr std::tuple added_fields{
    added_field{&click_entry::credential, 4}, added_field{&click_entry::key, 4},
    added_field{&click_entry::edited_ms, 4}};

  bool operator==(const click_entry&) const = default;
};

/// Whoever joins a group is both `from` and the only one of `users`.
struct members_added_entry {
  static constexpr unsigned wire_id = 6;

  std::vector<user_id> users{}; // sorted

  bool operator==(const members_added_entry&) const = default;
};

/// Whoever leaves a group is both `from` and the only one of `users`.
struct members_removed_entry {
  static constexpr unsigned wire_id = 7;

  std::vector<user_id> users{}; // sorted
  /// How many members stay. 0 unless the group was large.
  std::uint32_t remaining = 0;

  static constexpr std::tuple added_fields{
    added_field{&members_removed_entry::remaining, 3}};

  bool operator==(const members_removed_entry&) const = default;
};

/// `users` now have `role`.
struct roles_entry {
  static constexpr unsigned wire_id = 8;

  std::vector<user_id> users{}; // sorted
  member_role role = member_role::member;

  bool operator==(const roles_entry&) const = default;
};

/// `user` cannot write before `until_ms`. 0: the mute was ended.
struct mute_entry {
  static constexpr unsigned wire_id = 14;

  user_id user{};
  unix_ms until_ms = 0;

  bool operator==(const mute_entry&) const = default;
};

/// All settings of a group, after at least one of them has changed.
struct settings_entry {
  static constexpr unsigned wire_id = 9;

  std::string title{};
  bool open = false;
  std::string data{}; // as in conversation_row
  std::uint32_t keep_messages_s = 0;
  std::optional<file_id> avatar{}; // only if it has changed
  std::optional<conv_policy> policy{};
  std::optional<std::string> topic{}; // only if it has changed

  static constexpr std::tuple added_fields{
    added_field{&settings_entry::topic, 3}};

  bool operator==(const settings_entry&) const = default;
};

using entry_content = large_variant<type_list<
  message_entry, tombstone_entry, edit_entry, deletion_entry, reaction_entry,
  pin_entry, members_added_entry, members_removed_entry, roles_entry,
  settings_entry, mute_entry, click_entry>>;
extern template class large_variant<entry_content::types>;

/// The kinds that change a message, their `target`. Pages fold them into it.
template <class Kind>
concept is_change
  = is_alternative<Kind, type_list<edit_entry, deletion_entry, reaction_entry,
                                   pin_entry, click_entry>>;

/// An entry of a conversation's log.
struct conv_entry {
  message_seq seq{};
  message_id id{};
  user_id from{};
  entry_content content{};
  /// The wall clock, if the id's time is too far from it. 0: the id's time
  /// (`snowflake::display_time`).
  unix_ms ts = 0;
  /// How many entries so far `is_counted`, including this one.
  std::uint64_t ordinal = 0;
  /// The index of the Raft log entry that added this entry, for `sync`. 0 is
  /// older than every cursor.
  log_index added_at{};

  static constexpr std::tuple added_fields{
    added_field{&conv_entry::added_at, 3}};

  /// Null: the entry is of another kind.
  template <class Kind>
  [[nodiscard]] const Kind* as() const noexcept {
    return get_if<Kind>(&content);
  }
  template <class Kind>
  [[nodiscard]] Kind* as() noexcept {
    return get_if<Kind>(&content);
  }

  /// A message, even a deleted one.
  [[nodiscard]] bool is_message() const noexcept {
    return as<message_entry>() != nullptr || as<tombstone_entry>() != nullptr;
  }

  /// The person behind the entry, to whom blocks apply.
  [[nodiscard]] authored_seq author() const {
    const auto* message = as<message_entry>();
    if (message == nullptr || message->hook_creator.value().empty())
      return {from, seq};
    return {message->hook_creator, seq, true};
  }

  /// A streamed message that is not closed yet.
  [[nodiscard]] bool is_open() const noexcept {
    const auto* message = as<message_entry>();
    return message != nullptr && message->is_open();
  }

  /// Null: the entry is no poll, or nobody has voted in it yet.
  [[nodiscard]] const button_set* poll_with_votes() const noexcept {
    const auto* message = as<message_entry>();
    return message != nullptr && message->buttons
               && !message->buttons->counts.empty()
             ? &*message->buttons
             : nullptr;
  }

  /// The message that an edit, a deletion, a reaction, a pin or a click
  /// changes. Empty for messages and notices.
  [[nodiscard]] std::optional<message_seq> target() const {
    return visit(
      []<class Kind>(const Kind& kind) -> std::optional<message_seq> {
        if constexpr (is_change<Kind>)
          return kind.target;
        return std::nullopt;
      },
      content);
  }

  /// Null: the entry is no message, or is in no thread.
  [[nodiscard]] const thread_place* thread() const noexcept {
    if (const auto* message = as<message_entry>())
      return message->thread ? &*message->thread : nullptr;
    const auto* tombstone = as<tombstone_entry>();
    return tombstone != nullptr && tombstone->thread ? &*tombstone->thread
                                                     : nullptr;
  }

  [[nodiscard]] bool is_thread_only() const noexcept {
    return thread() != nullptr && thread()->is_thread_only;
  }

  /// A message that was sent to the room, not imported. The read mark is about
  /// these.
  [[nodiscard]] bool is_counted() const noexcept {
    if (is_thread_only())
      return false;
    if (const auto* message = as<message_entry>())
      return !message->imported;
    const auto* tombstone = as<tombstone_entry>();
    return tombstone != nullptr && !tombstone->imported;
  }

  bool operator==(const conv_entry&) const = default;
};

/// A message of the past, on its way from `msg.import` to the log.
struct imported_message {
  message_id id{}; // a new one, which the conversation's actor gives
  user_id from{};
  std::string cid{};
  std::string body{};
  std::vector<user_id> mentions{};
  unix_ms ts = 0;         // the original time
  message_seq reply_to{}; // 0: none
  std::vector<reaction_row> reactions{};
  bool pinned = false;
  unix_ms edited_ms = 0;  // 0: never
  unix_ms deleted_ms = 0; // not 0: it arrives as a tombstone
  std::vector<file_ref> files{};
  std::string hook{};
  std::optional<stream_status> stream{}; // never `open`
  user_id hook_creator{};                // only with `hook`
  bool is_thread_only = false;           // only with `reply_to`
  std::optional<mention_scope> mentions_all{};
  std::optional<button_set> buttons{};

  static constexpr std::tuple added_fields{
    added_field{&imported_message::mentions_all, 3},
    added_field{&imported_message::hook_creator, 3},
    added_field{&imported_message::is_thread_only, 3},
    added_field{&imported_message::buttons, 3}};
};

} // namespace caucus
