// Edits the line that the user is typing.
#pragma once

#include <cstdint>
#include <deque>
#include <string>

namespace caucus::cli::chat {

enum class key : std::uint8_t {
  other,
  character,
  enter,
  page_up,
  page_down,
  redraw,
  end_of_input, // Ctrl-D
  paste_start,
  paste_end,
  // -- keys that edit the line
  left,
  right,
  home,
  end,
  backspace,
  erase,
  erase_word, // the word before the cursor
  erase_all,
  erase_rest,
  older, // goes back to earlier lines
  newer,
};

/// The part of the line that fits on the screen, and the cursor's column in it.
struct shown_line {
  std::string text{};
  std::size_t cursor = 0;
};

/// An editable line with a cursor and input history. Needs no terminal.
class line_editor {
public:
  static constexpr std::size_t points_max = 16 * 1024;
  static constexpr std::size_t past_max = 200;

  /// Inserts a character at the cursor. Ignores control characters, except
  /// line breaks and tabs. False: the line is full.
  bool insert(char32_t point);
  /// Ignores keys that do not edit the line.
  void press(key pressed);

  /// Returns the line, remembers it and starts an empty one.
  std::string enter();

  [[nodiscard]] bool empty() const noexcept { return text_.empty(); }
  [[nodiscard]] std::string text() const;
  /// The part around the cursor that fits into `columns`.
  [[nodiscard]] shown_line window(std::size_t columns) const;

private:
  void erase_word();
  void recall(std::size_t which);

  std::u32string text_;
  std::size_t at_ = 0; // the cursor is before this code point
  std::deque<std::u32string> past_;
  // The index in `past_` of the line shown, or `past_.size()` for a new line.
  std::size_t recalled_ = 0;
  std::u32string unfinished_;
};

} // namespace caucus::cli::chat
