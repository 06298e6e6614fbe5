// What applying a command of the log returns. Each command's comment in
// command.hpp names its result, if it has one.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/error.hpp"
#include "model/ids.hpp"
#include "support/large_variant.hpp"

namespace caucus {

/// The command was refused, changed nothing, or has nothing more to say.
struct no_result {
  static constexpr unsigned wire_id = 0;

  bool operator==(const no_result&) const = default;
};

/// The rows of a conversation that a command wrote, as they are now. The
/// conversation's actor copies them into its cache.
struct written_rows {
  static constexpr unsigned wire_id = 1;

  /// Absent after marks and ordinary messages, which are too frequent to copy
  /// it. An entry's own `seq` and `id` say where the head is.
  std::optional<conversation_row> row{};
  /// New or changed, in name order. All, if a large group has become small.
  std::vector<member_row> members{};
  std::vector<user_id> removed{}; // in name order

  bool operator==(const written_rows&) const = default;
};

/// The command added this entry. Its event is made from it.
struct entry_result {
  static constexpr unsigned wire_id = 2;

  conv_entry entry{};
  written_rows changes{};

  bool operator==(const entry_result&) const = default;
};

/// The `cid` is known: this is the entry of the first command that had it.
/// `seq` 0: that command changed nothing.
struct duplicate_result {
  static constexpr unsigned wire_id = 3;

  message_seq seq{};
  message_id id{};
  unix_ms ts = 0; // as in conv_entry

  bool operator==(const duplicate_result&) const = default;
};

struct import_result {
  static constexpr unsigned wire_id = 4;

  std::uint32_t added = 0; // messages that were new
  written_rows changes{};  // always with the row

  bool operator==(const import_result&) const = default;
};

/// The user's list keeps its row, which has this version.
struct kept_result {
  static constexpr unsigned wire_id = 5;

  message_seq version{};

  bool operator==(const kept_result&) const = default;
};

/// The user did not exist before.
struct new_user_result {
  static constexpr unsigned wire_id = 6;

  bool operator==(const new_user_result&) const = default;
};

struct grant_result {
  static constexpr unsigned wire_id = 7;

  std::uint64_t epoch = 0; // of the user's tokens

  bool operator==(const grant_result&) const = default;
};

struct login_result {
  static constexpr unsigned wire_id = 197;
  static constexpr version_number added_in = 3;

  std::uint64_t serial = 0;  // for the login's tokens
  bool is_list_full = false; // so another login may have ended

  bool operator==(const login_result&) const = default;
};

struct block_result {
  static constexpr unsigned wire_id = 16;

  std::uint64_t version = 0; // for `note_block`

  bool operator==(const block_result&) const = default;
};

struct purge_result {
  static constexpr unsigned wire_id = 8;

  log_index index{}; // of the command itself

  bool operator==(const purge_result&) const = default;
};

struct admission_result {
  static constexpr unsigned wire_id = 9;

  node_id node{};

  bool operator==(const admission_result&) const = default;
};

struct identity_result {
  static constexpr unsigned wire_id = 18;

  user_id user{};

  bool operator==(const identity_result&) const = default;
};

struct file_result {
  static constexpr unsigned wire_id = 20;

  file_row file{};

  bool operator==(const file_result&) const = default;
};

struct stream_result {
  static constexpr unsigned wire_id = 27;

  std::vector<stream_outcome> outcomes{};

  bool operator==(const stream_result&) const = default;
};

struct otp_result {
  static constexpr unsigned wire_id = 190;
  static constexpr version_number added_in = 3;

  bool is_accepted = false;
  std::uint32_t wait_ms = 0; // not 0: the code came during a pause

  bool operator==(const otp_result&) const = default;
};

using result_content = large_variant<
  type_list<no_result, written_rows, entry_result, duplicate_result,
            import_result, kept_result, new_user_result, grant_result,
            purge_result, admission_result, identity_result, block_result,
            file_result, stream_result, login_result, otp_result>>;
extern template class large_variant<result_content::types>;

/// The result of applying one command. It is the same on every replica.
struct apply_result {
  errc error = errc::none;
  /// Whether this command changed something (false: a duplicate).
  bool fresh = false;
  /// New rows with work for the outbox worker or the pusher.
  std::uint32_t outbox_rows = 0;
  bool feed_only = false; // the event feed has an event that no client hears of
  /// Explains `error` to the client. If empty, the client gets the standard
  /// text of `error`.
  std::string reason{};
  /// Work that the command's own price cannot know, in the units of
  /// `quota_cost`: large rows, and what the outbox worker and the pusher do
  /// later.
  std::uint32_t units = 0;
  result_content content{};

  /// Null: the result is of another kind.
  template <class Kind>
  [[nodiscard]] const Kind* as() const noexcept {
    return get_if<Kind>(&content);
  }

  bool operator==(const apply_result&) const = default;
};

} // namespace caucus
