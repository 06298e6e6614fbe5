// The last part of a key in the table `follow_index`.
#pragma once

#include "storage/format/records.hpp"

namespace caucus::storage {

/// The first byte of a position. Unread threads sort before read threads.
inline constexpr char unread_section = '0';
inline constexpr char read_section = '1';

/// Builds a key suffix that sorts a user's threads across conversations: unread
/// threads first, and then by their latest activity.
[[nodiscard]] inline std::string
follow_position(const conv_id& conv, message_seq root, const follow_row& row) {
  std::string position(1, row.is_unread ? unread_section : read_section);
  append_big_endian(position, ~row.active_id.value(), 8);
  append_big_endian(position, root.value(), 8);
  return position + conv.value();
}

[[nodiscard]] inline std::pair<conv_id, message_seq>
parse_follow_position(std::string_view position) {
  return {conv_id{std::string{position.substr(17)}},
          message_seq{read_big_endian(position.substr(9, 8))}};
}

} // namespace caucus::storage
