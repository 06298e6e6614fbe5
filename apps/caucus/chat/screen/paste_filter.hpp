// Distinguishes pasted text from typed keys, so that a paste never sends a
// message.
#pragma once

#include "apps/caucus/chat/screen/line_editor.hpp"

#include <chrono>
#include <span>
#include <vector>

namespace caucus::cli::chat {

struct keystroke {
  key pressed = key::other;
  char32_t point = 0; // 0 for a function key
};

/// Most terminals mark a paste ("bracketed paste"). On the others, an Enter
/// counts as pasted if more text has arrived together with it.
class paste_filter {
public:
  using time_point = std::chrono::steady_clock::time_point;

  /// A pause this long also ends a paste, in case the end marker is lost.
  static constexpr std::chrono::seconds silence_max{2};

  /// Filters the keystrokes from one terminal read. Pasted keys become
  /// `key::character`, with one U+000A per line break.
  [[nodiscard]] std::vector<keystroke> filter(std::span<const keystroke> keys,
                                              time_point now);

private:
  bool is_in_brackets_ = false;
  char32_t previous_ = 0;
  time_point last_input_{};
};

} // namespace caucus::cli::chat
