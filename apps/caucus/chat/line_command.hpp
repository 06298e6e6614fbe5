// Parses what the user enters.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli::chat {

enum class verb : std::uint8_t {
  nothing, // an empty line
  send,
  list,
  open,
  history,
  who,
  reply,
  edit,
  erase,
  stop,
  react,
  unreact,
  pin,
  unpin,
  pins,
  direct,
  group,
  add,
  remove,
  join,
  leave,
  title,
  access,
  role,
  status,
  help,
  quit,
  wrong, // `text` has the error
};

struct line_command {
  verb action = verb::nothing;
  std::uint64_t number = 0;         // a seq, or a number of lines
  std::string text{};               // a message, title, name, ...
  std::vector<std::string> words{}; // names of users
};

/// Parses a line, which must be valid UTF-8. A leading `/` starts a command,
/// and `//` escapes a message that begins with `/`.
[[nodiscard]] line_command read_line(std::string_view line);

/// Whether the line is a command that opens a conversation, even with wrong
/// arguments, or an unknown command, which may be a typo for one.
[[nodiscard]] bool may_open_conversation(std::string_view line);

/// The help: one line for each command.
[[nodiscard]] std::vector<std::string> help_lines();

} // namespace caucus::cli::chat
