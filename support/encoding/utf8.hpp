// Reads and writes the characters of UTF-8 (RFC 3629), and tells which of them
// people can see.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

/// Whether `text` is well-formed UTF-8: shortest form, no surrogates, at most
/// U+10FFFF.
[[nodiscard]] bool valid_utf8(std::string_view text) noexcept;

/// A text's first character. If it is broken, `whole` is false and `size` is
/// the number of bytes that one U+FFFD replaces.
struct utf8_piece {
  std::size_t size = 0;
  bool whole = false;
  char32_t point = 0; // U+FFFD if it is broken
};

/// `text` must not be empty.
[[nodiscard]] utf8_piece first_piece(std::string_view text) noexcept;

/// Appends a code point, which must not be a surrogate.
void append_utf8(std::string& out, char32_t point);

/// Whether people can see anything of `text` (UTF-8). Not visible: blanks,
/// control and zero-width characters, and marks without a letter.
[[nodiscard]] bool shows_something(std::string_view text);

/// Whether the text has a space, or a character that looks like one.
[[nodiscard]] bool has_blanks(std::string_view text);

/// The one form of all reactions that look like `text`: an emoji has U+FE0F
/// wherever Unicode's "fully qualified" form has it, letters are in NFC, and
/// nothing invisible is at the ends or in between. `text` is UTF-8.
[[nodiscard]] std::string reaction_form(std::string_view text);

/// Whether `text` is one emoji sequence (UTS #51), and so cannot spell a word.
[[nodiscard]] bool is_single_emoji(std::string_view text);

/// Whether `text` has a character that breaks the line, or that changes the
/// direction of the text after it.
[[nodiscard]] bool disturbs_line(std::string_view text);

/// The text in the normal form NFC. It must be valid UTF-8.
[[nodiscard]] std::string composed_form(std::string_view text);

/// One form for texts that look alike: NFC, single blanks between the words,
/// and nothing invisible. Keeps the first `characters_max` code points. Empty
/// if that shows nothing.
[[nodiscard]] std::string line_form(std::string_view text,
                                    std::size_t characters_max = SIZE_MAX);

} // namespace caucus
