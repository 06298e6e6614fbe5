// Distinguishes pasted text from typed keys.
#include "apps/caucus/chat/screen/paste_filter.hpp"

#include <utility>

namespace caucus::cli::chat {

namespace {

bool is_unmarked_paste(std::span<const keystroke> keys) {
  bool has_enter = false;
  for (const auto& stroke : keys) {
    if (stroke.pressed == key::paste_start)
      return false;
    if (has_enter && stroke.pressed == key::character)
      return true;
    has_enter |= stroke.pressed == key::enter;
  }
  return false;
}

} // namespace

std::vector<keystroke> paste_filter::filter(std::span<const keystroke> keys,
                                            time_point now) {
  if (now - std::exchange(last_input_, now) > silence_max)
    is_in_brackets_ = false;
  const bool is_unmarked = !is_in_brackets_ && is_unmarked_paste(keys);
  std::vector<keystroke> result;
  for (const auto& [pressed, point] : keys) {
    const auto previous = std::exchange(previous_, point);
    if (pressed == key::paste_start || pressed == key::paste_end)
      is_in_brackets_ = pressed == key::paste_start;
    else if (!is_in_brackets_ && !(is_unmarked && pressed == key::enter))
      result.push_back({pressed, point});
    else if (previous != U'\r' || point != U'\n')
      result.push_back({key::character, pressed == key::enter ? U'\n' : point});
  }
  return result;
}

} // namespace caucus::cli::chat
