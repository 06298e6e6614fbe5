// Display names, which clients show instead of user ids.
#pragma once

#include "model/limits/directory.hpp"
#include "support/encoding/utf8.hpp"

namespace caucus {

/// Normalises and truncates `text` to a valid display name. The result is empty
/// if `text` has no visible characters.
[[nodiscard]] inline std::string make_display_name(std::string_view text) {
  return line_form(text, limits::name_characters_max);
}

} // namespace caucus
