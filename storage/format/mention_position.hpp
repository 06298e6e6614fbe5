// The parts of a key in the table `mention`.
#pragma once

#include "model/conversations/entry.hpp"

namespace caucus::storage {

/// The placeholder user id under which messages that mention everyone are
/// indexed. No real user can have this id.
inline const user_id all_members{"*"};

/// Builds a key suffix that sorts messages newest first, across conversations.
[[nodiscard]] inline std::string mention_position(const conv_id& conv,
                                                  const conv_entry& message) {
  std::string position;
  append_big_endian(position, ~message.id.value(), 8);
  append_big_endian(position, message.seq.value(), 8);
  return position + conv.value();
}

/// No real user id contains it.
inline constexpr char series_separator = ' ';

/// The placeholder user id under which one author's mentions of `user` are
/// indexed again, if they replace each other in an `author_list`.
[[nodiscard]] inline user_id mention_series(const user_id& user,
                                            const authored_seq& mention) {
  return user_id{user.value() + series_separator + mention.from.value()
                 + series_separator + (mention.by_hook ? "w" : "")
                 + (mention.is_here ? "h" : "")
                 + (mention.is_edit() ? "e" : "")};
}

[[nodiscard]] inline bool is_mention_series(const user_id& user) {
  return user.value().contains(series_separator);
}

/// The key suffix of a marker row under `data_keys::directory()`. If the row
/// exists, each of the shard's mentions is in its `mention_series`.
inline constexpr auto mention_series_mark = "m";

/// Builds a key suffix that sorts a `mention_series` newest first.
[[nodiscard]] inline std::string series_position(const authored_seq& mention) {
  std::string position;
  append_big_endian(position, ~mention.seq.value(), 8);
  return position;
}

[[nodiscard]] inline std::pair<conv_id, message_seq>
parse_mention_position(std::string_view position) {
  return {conv_id{std::string{position.substr(16)}},
          message_seq{read_big_endian(position.substr(8, 8))}};
}

} // namespace caucus::storage
