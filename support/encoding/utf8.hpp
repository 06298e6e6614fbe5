// UTF-8 (RFC 3629) encoding, decoding, normalisation and visibility checks.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

/// Whether `text` is well-formed UTF-8: shortest form, no surrogates, at most
/// U+10FFFF.
[[nodiscard]] bool valid_utf8(std::string_view text) noexcept;

/// The first code point of a string. For invalid UTF-8, `whole` is false and
/// `size` is the number of bytes to replace with one U+FFFD.
struct utf8_piece {
  std::size_t size = 0;
  bool whole = false;
  char32_t point = 0; // U+FFFD if invalid
};

/// Decodes the first code point of `text`, which must not be empty.
[[nodiscard]] utf8_piece first_piece(std::string_view text) noexcept;

/// Appends a code point, which must not be a surrogate.
void append_utf8(std::string& out, char32_t point);

/// Whether the UTF-8 `text` has a visible character. Whitespace, control and
/// zero-width characters, and lone combining marks are not visible.
[[nodiscard]] bool shows_something(std::string_view text);

/// Whether the text has a space, or a character that looks like one.
[[nodiscard]] bool has_whitespace(std::string_view text);

/// Normalises a UTF-8 reaction, so that reactions that look the same compare
/// equal: emoji become fully qualified (with U+FE0F), letters are converted to
/// NFC, and invisible characters are removed.
[[nodiscard]] std::string reaction_form(std::string_view text);

/// Whether `text` is one emoji sequence (UTS #51), and so cannot spell a word.
[[nodiscard]] bool is_single_emoji(std::string_view text);

/// Whether `text` contains a control character, a line separator or a
/// bidirectional formatting character.
[[nodiscard]] bool disturbs_line(std::string_view text);

/// Returns one line that shows every character of an approval request's text.
/// A line break becomes U+23CE, a space that could be overlooked U+2423, and an
/// invisible character its code, such as `<U+202E>`. Different texts give
/// different lines. The SDKs have the same function.
[[nodiscard]] std::string visible_text(std::string_view text);

/// Normalises `text`, which must be valid UTF-8, to NFC.
[[nodiscard]] std::string composed_form(std::string_view text);

/// Normalises a single line: converts to NFC, collapses whitespace, removes
/// invisible characters, and truncates to `characters_max` code points. Returns
/// an empty string if nothing visible remains.
[[nodiscard]] std::string line_form(std::string_view text,
                                    std::size_t characters_max = SIZE_MAX);

} // namespace caucus
