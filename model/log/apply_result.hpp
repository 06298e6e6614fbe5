// The results of applying Raft commands. Each command's comment names its
// result type, if it has one.
#pragma once

#include "model/conversations/entry.hpp"
#include "model/error.hpp"
#include "model/ids.hpp"
#include "support/large_variant.hpp"

namespace caucus {

/// The command was rejected, changed nothing, or has no result data.
struct no_result {
  static constexpr unsigned wire_id = 0;

  bool operator==(const no_result&) const = default;
};

/// The new values of the conversation rows that a command wrote. The
/// conversation actor uses them to update its cache.
struct written_rows {
  static constexpr unsigned wire_id = 1;

  /// Omitted for receipts and ordinary messages, to avoid a copy on the hot
  /// path. The entry itself provides the conversation's latest seq and id.
  std::optional<conversation_row> row{};
  /// New or changed members, sorted by id. Contains all members if a large
  /// group has become small.
  std::vector<member_row> members{};
  std::vector<user_id> removed{}; // sorted by id

  bool operator==(const written_rows&) const = default;
};

/// The entry that the command added, from which the client event is built.
struct entry_result {
  static constexpr unsigned wire_id = 2;

  conv_entry entry{};
  written_rows changes{};

  bool operator==(const entry_result&) const = default;
};

/// The command was a retry with a known `cid`. Identifies the original
/// command's entry; `seq` is 0 if the original changed nothing.
struct duplicate_result {
  static constexpr unsigned wire_id = 3;

  message_seq seq{};
  message_id id{};
  unix_ms ts = 0; // as in conv_entry

  bool operator==(const duplicate_result&) const = default;
};

struct import_result {
  static constexpr unsigned wire_id = 4;

  std::uint32_t added = 0; // messages added, excluding duplicates
  written_rows changes{};  // `changes.row` is always set

  bool operator==(const import_result&) const = default;
};

/// A membership update was ignored, because the stored row is at least as new.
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

  std::uint64_t epoch = 0; // the user's token epoch

  bool operator==(const grant_result&) const = default;
};

struct login_result {
  static constexpr unsigned wire_id = 197;
  static constexpr version_number added_in = 3;

  std::uint64_t serial = 0;  // the serial number for the session's tokens
  bool is_list_full = false; // if true, another session may have been evicted

  bool operator==(const login_result&) const = default;
};

struct block_result {
  static constexpr unsigned wire_id = 16;

  std::uint64_t version = 0; // for `note_block`

  bool operator==(const block_result&) const = default;
};

struct purge_result {
  static constexpr unsigned wire_id = 8;

  log_index index{}; // the Raft log index of the `start_purge` command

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
  std::uint32_t wait_ms = 0; // non-zero if the attempt was throttled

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
  /// Whether the command changed any state. False for a duplicate.
  bool fresh = false;
  /// The number of new rows for the outbox worker or the push worker.
  std::uint32_t outbox_rows = 0;
  // The command added a feed event that is not delivered to any client.
  bool feed_only = false;
  /// The error message for the client. If empty, the default for `error` is
  /// used.
  std::string reason{};
  /// Additional rate-limit cost that cannot be computed in advance, in
  /// `quota_cost` units: large rows, and later outbox and push work.
  std::uint32_t units = 0;
  result_content content{};

  /// Returns null if the result is of a different kind.
  template <class Kind>
  [[nodiscard]] const Kind* as() const noexcept {
    return get_if<Kind>(&content);
  }

  bool operator==(const apply_result&) const = default;
};

} // namespace caucus
