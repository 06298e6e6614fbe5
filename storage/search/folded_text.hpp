// Normalises text for search comparisons (case and accent folding).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::search {

enum class letter_kind : std::uint8_t {
  sign,     // punctuation or whitespace
  spaced,   // a letter or digit of a script with spaces between words
  unspaced, // an emoji, or a letter of a script without word spacing
};

struct letter_info {
  letter_kind kind = letter_kind::sign;
  /// Whether a match may start here. False inside a word, except after an
  /// attached article (as in Arabic), at the P of "NullPointer" and at the 1 of
  /// "v1".
  bool may_begin_match = true;
  /// The letter's byte range in the original text: [start, end).
  std::uint32_t start = 0;
  std::uint32_t end = 0;
};

/// Text normalised for search: "Zoë’s  CAFÉ" becomes "zoe's cafe".
struct folded_text {
  explicit folded_text(std::string_view text);

  [[nodiscard]] bool is(std::size_t position, letter_kind kind) const {
    return position < infos.size() && infos[position].kind == kind;
  }

  /// Whether this letter and the previous one are in one space-delimited word.
  [[nodiscard]] bool continues_word(std::size_t position) const {
    return position > 0 && is(position - 1, letter_kind::spaced)
           && is(position, letter_kind::spaced);
  }

  /// All ASCII characters except a-z and 0-9 count as `letter_kind::sign`.
  std::u32string letters;
  std::vector<letter_info> infos; // one for each letter
};

} // namespace caucus::search
