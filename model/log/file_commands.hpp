// The log's commands about files. The rules at the top of command.hpp hold here
// too. Each may be repeated.
#pragma once

#include "model/files/file.hpp"
#include "model/rights/user_rights.hpp"
#include "support/type_list.hpp"
#include "support/version_marks.hpp"

namespace caucus {

// -- in the file's shard. `message_not_found`: it is unknown or released.

/// Stores a new row, unless a file that is not released has its owner, `conv`
/// and `cid`. Returns `file_result`. `conflict`: that file has another size,
/// name or type. `conv_not_found`, `forbidden`: the owner may not write in
/// `conv`.
struct begin_file {
  static constexpr unsigned wire_id = 70;

  file_row file{};
  bool privileged = false;
  std::optional<user_rights> rights{};
};

/// Must be committed before each put, so that no object lacks its row.
/// `conflict`: an earlier put had another hash.
struct start_storing {
  static constexpr unsigned wire_id = 71;

  file_id id{};
  std::string sha256{}; // 64 hex digits
  unix_ms now_ms = 0;
};

/// The object is durable.
struct finish_storing {
  static constexpr unsigned wire_id = 72;

  file_id id{};
  unix_ms now_ms = 0;
};

/// Releases the file, if `from` has one with this id. `conflict`: it is
/// attached, and `from` can delete its message or avatar, or lacks the right
/// `delete`, or it is reported.
struct cancel_file {
  static constexpr unsigned wire_id = 73;

  file_id id{};
  user_id from{};
  unix_ms now_ms = 0;
  std::optional<user_rights> rights{}; // absent: an attached file always stays

  static constexpr std::tuple added_fields{
    added_field{&cancel_file::rights, 3}};
};

/// Releases up to limits::file_step_max files that expired before `now_ms`.
struct expire_files {
  static constexpr unsigned wire_id = 74;

  unix_ms now_ms = 0;
};

/// The collector has removed the object, and refunded the owner. Does nothing
/// if the file was released again in the meantime.
struct forget_file {
  static constexpr unsigned wire_id = 75;

  file_id id{};
  log_index released_by{};
};

// -- in the owner's shard

/// `quota_exceeded`: the user's files would have more than `quota` bytes.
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
