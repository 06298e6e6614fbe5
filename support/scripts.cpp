// Fixed character tables for non-Latin writing systems.
#include "support/scripts.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <unistr.h>
#include <utility>

namespace caucus {

namespace {

constexpr std::pair<char32_t, char32_t> unspaced_letters[]
  = {{0xE00, 0xEFF},   // Thai, Lao
     {0x1000, 0x109F}, // Myanmar
     {0x1100, 0x11FF}, // parts of Hangul syllables
     {0x1780, 0x17FF}, // Khmer
     {0x1950, 0x1AAF}, // Tai scripts, Buginese
     {0x1B00, 0x1B7F}, // Balinese
     {0x3005, 0xA48F}, // Kana, Han, Yi
     {0xA980, 0xA9FF}, // Javanese
     {0xAC00, 0xD7FF}, // Hangul: particles and nouns are joined without spaces
     {0xF900, 0xFAFF}, // variants of Han
     {0x20000, 0x3FFFF}}; // rare Han

/// Returns a letter's canonical variant, or 0 for a purely decorative
/// character.
char32_t unify_letter(char32_t letter) {
  switch (letter) {
    case 0x640:               // tatweel
    case 0x670: return 0;     // superscript alef
    case 0x671: return 0x627; // alef
    case 0x6A9: return 0x643; // kaf
    case 0x649:
    case 0x6CC: return 0x64A; // yeh
    case 0x629:
    case 0x6BE:
    case 0x6C0:
    case 0x6C1:
    case 0x6C3:
    case 0x6D5: return 0x647; // heh and teh marbuta
    case 0x5DA:
    case 0x5DD:
    case 0x5DF:
    case 0x5E3:
    case 0x5E5: return letter + 1; // Hebrew final forms
    default: return letter;
  }
}

struct proclitic {
  std::u32string_view letters;
  /// The fewest letters that must follow this grammatical prefix. With fewer,
  /// the apparent prefix is usually part of the word itself.
  std::size_t stem_letters_min;
};

/// Prefixes with their meanings, in the order in which they attach to a word.
constexpr proclitic proclitics[] = {{U"\u0648", 3},       // Arabic: and
                                    {U"\u0641", 3},       // so
                                    {U"\u0644\u0644", 2}, // for the
                                    {U"\u0628", 3},       // with
                                    {U"\u0643", 3},       // like
                                    {U"\u0644", 3},       // for
                                    {U"\u0627\u0644", 2}, // the
                                    {U"\u05D5", 2},       // Hebrew: and
                                    {U"\u05DB\u05E9", 2}, // when
                                    {U"\u05E9", 2},       // that
                                    {U"\u05D1", 2},       // in
                                    {U"\u05DB", 2},       // like
                                    {U"\u05DC", 2},       // for
                                    {U"\u05DE", 2},       // from
                                    {U"\u05D4", 2},       // the
                                    {U"\u1260", 2},       // Amharic: in
                                    {U"\u1208", 2},       // for
                                    {U"\u12A8", 2},       // from
                                    {U"\u12E8", 2}};      // of

} // namespace

bool is_unspaced(char32_t letter) {
  return std::ranges::any_of(unspaced_letters, [letter](const auto& range) {
    return range.first <= letter && letter <= range.second;
  });
}

std::u32string unify_letters(std::string_view folded) {
  std::u32string letters;
  while (!folded.empty()) {
    ucs4_t point = 0;
    folded.remove_prefix(static_cast<std::size_t>(
      u8_mbtouc(&point, reinterpret_cast<const std::uint8_t*>(folded.data()),
                folded.size())));
    if (const auto letter = unify_letter(point); letter != 0)
      letters += letter;
  }
  return letters;
}

std::set<std::size_t> find_stems(std::u32string_view word) {
  constexpr char32_t first_hebrew_letter = 0x5D0;
  std::set<std::size_t> stems;
  if (word.empty() || word.front() < first_hebrew_letter)
    return stems;
  std::size_t start = 0;
  for (const auto& [letters, stem_letters_min] : proclitics)
    if (word.substr(start).starts_with(letters)
        && word.size() >= start + letters.size() + stem_letters_min) {
      // In the two-letter prefixes that mean "for the" (Arabic) and "when"
      // (Hebrew), the second letter may instead be the start of the stem.
      if (letters.size() == 2 && letters.front() != U'\u0627')
        stems.insert(start + 1);
      stems.insert(start += letters.size());
    }
  return stems;
}

std::string encode_utf8(std::u32string_view letters) {
  std::string text;
  for (const auto letter : letters) {
    std::array<std::uint8_t, 4> bytes{};
    const auto size = u8_uctomb(bytes.data(), letter, bytes.size());
    for (int i = 0; i < size; ++i)
      text += static_cast<char>(bytes.at(static_cast<std::size_t>(i)));
  }
  return text;
}

} // namespace caucus
