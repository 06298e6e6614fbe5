// Raft commands for uploaded files. All are idempotent. See command.hpp for the
// compatibility rules.
#pragma once

#include "model/files/file.hpp"
#include "model/rights/user_rights.hpp"
#include "support/type_list.hpp"
#include "support/version_marks.hpp"

namespace caucus {

// -- in the file's shard ------------------------------------------------------
// An unknown or released file gives `message_not_found`.

/// Creates a file row, unless an unreleased file has the same owner, `conv` and
/// `cid`. Result: `file_result`. Errors:
/// - `conflict`: the existing file has a different size, name or type.
/// - `conv_not_found` or `forbidden`: the owner may not write in `conv`.
struct begin_file {
  static constexpr unsigned wire_id = 70;

  file_row file{};
  bool privileged = false;
  std::optional<user_rights> rights{};
};

/// Must be committed before each write to the file store, so that no object is
/// orphaned. Fails with `conflict` if an earlier write had a different hash.
struct start_storing {
  static constexpr unsigned wire_id = 71;

  file_id id{};
  std::string sha256{}; // 64 hex digits
  unix_ms now_ms = 0;
};

/// Records that the file was durably written to the file store.
struct finish_storing {
  static constexpr unsigned wire_id = 72;

  file_id id{};
  unix_ms now_ms = 0;
};

/// Releases a file owned by `from` for deletion. For an attached file, fails
/// with `conflict` if `from` could delete the message or avatar instead, if
/// `from` lacks the `delete` permission, or if the message is reported.
struct cancel_file {
  static constexpr unsigned wire_id = 73;

  file_id id{};
  user_id from{};
  unix_ms now_ms = 0;
  // If absent, an attached file is never released.
  std::optional<user_rights> rights{};

  static constexpr std::tuple added_fields{
    added_field{&cancel_file::rights, 3}};
};

/// Releases up to limits::file_step_max files that expired before `now_ms`.
struct expire_files {
  static constexpr unsigned wire_id = 74;

  unix_ms now_ms = 0;
};

/// Records that garbage collection has deleted the object and refunded the
/// owner's quota. Does nothing if the file was released again in the meantime.
struct forget_file {
  static constexpr unsigned wire_id = 75;

  file_id id{};
  log_index released_by{};
};

// -- in the owner's shard -----------------------------------------------------

/// Charges a file to the user's storage quota. Fails with `quota_exceeded` if
/// the total would exceed `quota` bytes.
struct charge_file {
  static constexpr unsigned wire_id = 76;

  user_id user{};
  file_id id{};
  std::uint64_t size = 0;
  std::uint64_t quota = 0; // 0: no limit
};

struct refund_file {
  static constexpr unsigned wire_id = 77;

  user_id user{};
  file_id id{};
};

using commands_of_files
  = type_list<begin_file, start_storing, finish_storing, cancel_file,
              expire_files, forget_file, charge_file, refund_file>;

} // namespace caucus
