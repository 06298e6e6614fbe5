// Cuts a text into words, with libunistring. If you change the result, raise
// `index_format` in index_file.cpp.
#include "search/words.hpp"

#include "support/folding.hpp"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <memory>
#include <span>
#include <unicase.h>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>
#include <unordered_map>
#include <utility>

namespace caucus::search {

namespace {

enum class letter_kind : std::uint8_t { separator, spaced, unspaced };

struct letter {
  letter_kind kind = letter_kind::separator;
  std::string folded{};
};

/// Scripts that put no blanks between words.
constexpr std::pair<ucs4_t, ucs4_t> unspaced_points[]
  = {{0xE00, 0xEFF},      // Thai, Lao
     {0x1000, 0x109F},    // Myanmar
     {0x1780, 0x17FF},    // Khmer
     {0x3005, 0x9FFF},    // Kana, Han
     {0x20000, 0x3FFFF}}; // rare Han

letter_kind kind_of_letter(ucs4_t point) {
  constexpr ucs4_t keycap = 0x20E3; // a mark, but only in emoji
  if (point == keycap
      || !uc_is_general_category_withtable(
        point, UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M | UC_CATEGORY_MASK_N
                 | UC_CATEGORY_MASK_Cf))
    return letter_kind::separator;
  for (const auto& [first, last] : unspaced_points)
    if (first <= point && point <= last)
      return letter_kind::unspaced;
  return letter_kind::spaced;
}

/// Empty for an accent. Unlike the directory's keys, an index may depend on the
/// version of Unicode. So this folds all scripts first.
std::vector<letter> fold_character(ucs4_t point) {
  if (kind_of_letter(point) == letter_kind::separator)
    return {letter{}};
  std::size_t size = 0;
  const std::unique_ptr<ucs4_t, decltype(&std::free)> parts{
    u32_casefold(&point, 1, nullptr, UNINORM_NFKD, nullptr, &size), &std::free};
  if (parts == nullptr)
    throw std::bad_alloc{};
  std::vector<letter> letters;
  for (const auto part : std::span{parts.get(), size}) {
    const auto kind = kind_of_letter(part);
    std::array<std::uint8_t, 4> bytes{};
    const auto end = bytes.begin() + u8_uctomb(bytes.data(), part, 4);
    if (kind == letter_kind::separator)
      letters.emplace_back();
    else
      for (auto& folded : fold_words(std::string{bytes.begin(), end}))
        letters.push_back({kind, std::move(folded)});
  }
  return letters;
}

/// Valid until the next call. Folding is slow, and texts use few characters.
const std::vector<letter>& letters_of(ucs4_t point) {
  constexpr std::size_t cached_max = 8192;
  thread_local std::unordered_map<ucs4_t, std::vector<letter>> cache;
  if (const auto found = cache.find(point); found != cache.end())
    return found->second;
  if (cache.size() == cached_max)
    cache.clear();
  return cache[point] = fold_character(point);
}

} // namespace

std::vector<word> split_words(std::string_view text) {
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  std::vector<word> words;
  auto previous = letter_kind::separator;
  for (std::uint32_t start = 0, end = 0; start < text.size(); start = end) {
    ucs4_t point = 0;
    end += static_cast<std::uint32_t>(
      u8_mbtouc(&point, bytes + start, text.size() - start));
    for (const auto& [kind, folded] : letters_of(point)) {
      const bool continues = std::exchange(previous, kind) == kind;
      if (kind == letter_kind::separator)
        continue;
      if (continues) {
        words.back().folded += folded;
        words.back().is_pair = kind == letter_kind::unspaced;
      }
      if (!continues || kind == letter_kind::unspaced)
        words.push_back({folded, start, end});
    }
    if (previous != letter_kind::separator)
      words.back().end = end;
  }
  return words;
}

} // namespace caucus::search
