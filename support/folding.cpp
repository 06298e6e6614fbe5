// Folds case and accents, with libunistring.
#include "support/folding.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <span>
#include <unicase.h>
#include <uninorm.h>
#include <unistr.h>

namespace caucus {

namespace {

struct point_range {
  ucs4_t first;
  ucs4_t last;
};

/// Only these ranges, which all exist in Unicode 11, are passed to
/// libunistring. Existing characters never change how they fold, but each
/// Unicode version adds characters, which would make results depend on the
/// library version.
constexpr point_range foldable_points[] = {
  // Latin
  {'A', 'Z'},
  {0xC0, 0x2AF},
  {0x1E00, 0x1EFF},
  {0xFB00, 0xFB06},
  // Greek and Cyrillic
  {0x386, 0x38A},
  {0x38C, 0x38C},
  {0x38E, 0x3A1},
  {0x3A3, 0x52F},
  // Armenian, Arabic with hamza, Georgian
  {0x531, 0x556},
  {0x587, 0x587},
  {0x622, 0x626},
  {0x1C90, 0x1CBA},
  // Kana, Hangul, wide and narrow forms
  {0x3041, 0x3096},
  {0x30A1, 0x30FA},
  {0x3131, 0x318E},
  {0xAC00, 0xD7A3},
  {0xFF01, 0xFF9F}};

constexpr point_range ignored_points[] = {
  // Accents, and the vowel marks of Hebrew and Arabic
  {0x300, 0x36F},
  {0x591, 0x5BD},
  {0x5C1, 0x5C2},
  {0x64B, 0x65F},
  // Soft hyphen, joiners, variation selectors
  {0xAD, 0xAD},
  {0x200C, 0x200D},
  {0xFE00, 0xFE0F}};

constexpr point_range separating_points[] = {
  // Latin-1 without letters and digits
  {0, '/'},
  {':', '@'},
  {'[', '`'},
  {'{', 0xBF},
  // Other whitespace and punctuation
  {0x2000, 0x206F},
  {0x3000, 0x3003},
  {0x3008, 0x3011},
  {0x30FB, 0x30FB},
  // Symbols and emoji
  {0x2190, 0x2BFF},
  {0xFFFD, 0xFFFD},
  {0x1F000, 0x1FAFF}};

/// Letters that users type as ASCII, but that have no Unicode decomposition.
constexpr std::pair<ucs4_t, std::string_view> plain_letters[]
  = {{U'æ', "ae"}, {U'œ', "oe"}, {U'ø', "o"}, {U'ł', "l"}, {U'đ', "d"},
     {U'ð', "d"},  {U'þ', "th"}, {U'ħ', "h"}, {U'ı', "i"}};

bool is_in(std::span<const point_range> ranges, ucs4_t point) {
  return std::ranges::any_of(ranges, [point](point_range range) {
    return range.first <= point && point <= range.last;
  });
}

/// Adds a folded character to the last word, or starts the next word.
void add_folded(std::vector<std::string>& words, ucs4_t point) {
  if (is_in(ignored_points, point))
    return;
  auto& word = words.back();
  if (is_in(separating_points, point)) {
    if (!word.empty())
      words.emplace_back();
    return;
  }
  for (const auto& [letter, plain] : plain_letters)
    if (letter == point) {
      word.append(plain);
      return;
    }
  std::array<std::uint8_t, 4> bytes{};
  const auto size = u8_uctomb(bytes.data(), point, bytes.size());
  word.append(bytes.begin(), bytes.begin() + size);
}

void fold_and_add(std::vector<std::string>& words, ucs4_t point) {
  if (!is_in(foldable_points, point))
    return add_folded(words, point);
  std::size_t size = 0;
  const std::unique_ptr<ucs4_t, decltype(&std::free)> folded{
    u32_casefold(&point, 1, nullptr, UNINORM_NFKD, nullptr, &size), &std::free};
  if (folded == nullptr)
    std::abort(); // out of memory: continuing would make replicas diverge
  for (const auto part : std::span{folded.get(), size})
    add_folded(words, part);
}

} // namespace

std::vector<std::string> fold_words(std::string_view text) {
  std::vector<std::string> words(1);
  while (!text.empty()) {
    ucs4_t point = 0;
    text.remove_prefix(static_cast<std::size_t>(
      u8_mbtouc(&point, reinterpret_cast<const std::uint8_t*>(text.data()),
                text.size())));
    fold_and_add(words, point);
  }
  if (words.back().empty())
    words.pop_back();
  return words;
}

} // namespace caucus
