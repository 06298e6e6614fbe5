// Raft commands for streamed messages. `append_message` starts a stream.
#pragma once

#include "model/conversations/stream.hpp"
#include "support/type_list.hpp"

namespace caucus {

struct text_append {
  user_id from{};
  message_seq target{};
  std::uint64_t offset = 0; // in bytes of UTF-8
  std::string text{};       // complete characters, or empty for a keep-alive
  bool privileged = false;
  message_id target_id{}; // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&text_append::target_id, 4}};
};

/// Appends text to open streamed messages, without consuming a sequence number.
/// Result: `stream_result`, with one outcome per append.
struct append_texts {
  static constexpr unsigned wire_id = 96;

  conv_id conv{};
  std::vector<text_append> appends{};
  unix_ms now_ms = 0;
};

/// Closes a streamed message, which becomes an ordinary message. Result:
/// `entry_result` with an `edit_entry`, or `stream_result` if already closed.
struct close_message {
  static constexpr unsigned wire_id = 97;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  /// How the streamed message ended. Defaults to `done` if its author closes
  /// it, and otherwise to `cancelled`.
  std::optional<stream_status> status{};
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  bool may_cancel = true; // `from` has the `cancel` permission
  /// If set, the stream is closed only if its text has exactly this many bytes.
  std::optional<std::uint64_t> length{};
  message_id target_id{}; // if non-zero, the message must have this id

  static constexpr std::tuple added_fields{
    added_field{&close_message::length, 3},
    added_field{&close_message::target_id, 4}};
};

using commands_of_streams = type_list<append_texts, close_message>;

} // namespace caucus
