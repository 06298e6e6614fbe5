// The commands of the log for streamed messages. `append_message` begins one.
#pragma once

#include "model/conversations/stream.hpp"
#include "support/type_list.hpp"

namespace caucus {

struct text_append {
  user_id from{};
  message_seq target{};
  std::uint64_t offset = 0; // in bytes of UTF-8
  std::string text{};       // whole characters; empty: the writer is alive
  bool privileged = false;
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&text_append::target_id, 4}};
};

/// Adds text to open messages, and takes no `seq`. Result: `stream_result`,
/// with an outcome for each append.
struct append_texts {
  static constexpr unsigned wire_id = 96;

  conv_id conv{};
  std::vector<text_append> appends{};
  unix_ms now_ms = 0;
};

/// Makes an open message an ordinary one. Result: `entry_result` with an
/// `edit_entry`, or `stream_result` if the message was closed before.
struct close_message {
  static constexpr unsigned wire_id = 97;

  conv_id conv{};
  user_id from{};
  message_seq target{};
  /// Absent: `done` from the author, and `cancelled` from anybody else.
  std::optional<stream_status> status{};
  message_id id{};
  unix_ms ts = 0;
  bool privileged = false;
  bool may_cancel = true; // `from` has that right
  /// Present: an open message must have so many bytes of text.
  std::optional<std::uint64_t> length{};
  message_id target_id{}; // 0: not checked

  static constexpr std::tuple added_fields{
    added_field{&close_message::length, 3},
    added_field{&close_message::target_id, 4}};
};

using commands_of_streams = type_list<append_texts, close_message>;

} // namespace caucus
