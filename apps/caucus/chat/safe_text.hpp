// Makes text safe to print, and fits it to the terminal.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli::chat {

/// Decodes UTF-8. Invalid bytes become U+FFFD.
[[nodiscard]] std::u32string code_points(std::string_view text);

/// Sanitises text into one line of valid UTF-8 that is safe for a terminal.
/// Control characters and bidi controls become U+FFFD, a line break becomes
/// U+23CE, and a tab becomes a space.
[[nodiscard]] std::string safe_text(std::string_view text);

/// Prepares typed input for sending: valid UTF-8, without control characters or
/// trailing whitespace. A multi-line paste keeps its line breaks and tabs.
[[nodiscard]] std::string typed_text(std::string_view line);

/// Uses the user's locale if it is UTF-8, or else C.UTF-8.
void use_utf8_locale();

/// The display width in terminal columns. Depends on the locale.
[[nodiscard]] std::size_t width_of(std::u32string_view text) noexcept;

/// Breaks a line into rows of at most `columns`, between words if possible.
/// Indents all rows but the first. Returns at least one row.
[[nodiscard]] std::vector<std::string>
wrap(std::string_view line, std::size_t columns, std::size_t indent);

/// Truncates `text` to `columns`.
[[nodiscard]] std::string cut_to(std::string_view text, std::size_t columns);

} // namespace caucus::cli::chat
