// The name that people see in place of a user's id.
#pragma once

#include "model/limits/directory.hpp"
#include "support/encoding/utf8.hpp"

namespace caucus {

/// Turns any text into a valid display name, or into an empty one.
[[nodiscard]] inline std::string make_display_name(std::string_view text) {
  return line_form(text, limits::name_characters_max);
}

} // namespace caucus
