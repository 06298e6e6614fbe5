// Normalises text for search, using libunistring. If you change the output,
// increment `index_format` in index_file.cpp.
#include "storage/search/folded_text.hpp"

#include "support/folding.hpp"
#include "support/scripts.hpp"

#include <algorithm>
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

/// A character class. A change of class may start a subword, as in camel case.
enum class shape : std::uint8_t { other, lower, upper, digit, hidden_blank };

struct folded_character {
  // The letters that the character folds to. Empty for a combining accent.
  std::vector<std::pair<char32_t, letter_kind>> letters{};
  shape form = shape::other;
};

bool has_category(ucs4_t point, std::uint32_t mask) {
  return uc_is_general_category_withtable(point, mask);
}

bool is_word_character(ucs4_t point) {
  return has_category(point, UC_CATEGORY_MASK_L | UC_CATEGORY_MASK_M
                               | UC_CATEGORY_MASK_N);
}

shape shape_of(ucs4_t point) {
  if (point == 0x200B || point == 0x200C) // zero-width breaks (Khmer, Persian)
    return shape::hidden_blank;
  if (has_category(point, UC_CATEGORY_MASK_Nd))
    return shape::digit;
  if (has_category(point, UC_CATEGORY_MASK_Lu))
    return shape::upper;
  return has_category(point, UC_CATEGORY_MASK_Ll) ? shape::lower : shape::other;
}

/// Maps typographic spaces, dashes and quotes to ASCII, because phones and
/// editors substitute them automatically.
char32_t unify_sign(char32_t point) {
  if (uc_is_property_white_space(point))
    return U' ';
  if (uc_is_property_dash(point))
    return U'-';
  const auto is_among = [point](std::u32string_view signs) {
    return signs.find(point) != signs.npos;
  };
  return is_among(U"‘’ʼ´\u05F3")              ? U'\''
         : is_among(U"“”„«»「」『』｢｣\u05F4") ? U'"'
                                              : point;
}

/// Case-folds and decomposes a character of any script. The result depends on
/// the Unicode version. That is safe because the message search index, unlike
/// the user search index, is not replicated.
std::u32string decompose(ucs4_t point) {
  constexpr std::size_t parts_max = 4; // some ligatures expand to a phrase
  const bool is_lone_jamo = point >= 0x3131 && point <= 0x318E;
  if (is_lone_jamo || has_category(point, UC_CATEGORY_MASK_So))
    return {static_cast<char32_t>(point)};
  std::size_t size = 0;
  const std::unique_ptr<ucs4_t, decltype(&std::free)> parts{
    u32_casefold(&point, 1, nullptr, UNINORM_NFKD, nullptr, &size), &std::free};
  if (parts == nullptr)
    throw std::bad_alloc{};
  if (size > parts_max)
    return {static_cast<char32_t>(point)};
  return std::u32string(parts.get(), parts.get() + size);
}

folded_character fold_character(ucs4_t point) {
  folded_character result{.form = shape_of(point)};
  if (uc_is_property_default_ignorable_code_point(point))
    return result;
  auto& letters = result.letters;
  for (const auto part : decompose(unify_sign(point))) {
    if (const auto digit = uc_digit_value(part); digit >= 0)
      letters.emplace_back(static_cast<char32_t>('0' + digit),
                           letter_kind::spaced);
    else if (is_word_character(part) ? is_unspaced(part)
                                     : has_category(part, UC_CATEGORY_MASK_So))
      letters.emplace_back(part, letter_kind::unspaced);
    else if (!is_word_character(part))
      letters.emplace_back(part, letter_kind::sign);
    else if (!has_category(part, UC_CATEGORY_MASK_Me)) // such as a keycap
      for (const auto& word : fold_words(encode_utf8({&part, 1})))
        for (const auto letter : unify_letters(word))
          letters.emplace_back(letter, letter_kind::spaced);
  }
  return result;
}

/// The result is valid until the next call. Folding is slow, and most scripts
/// have few characters, so results are cached. Han and Hangul need no folding.
const folded_character& fold_with_cache(ucs4_t point) {
  if ((point >= 0x3400 && point <= 0x9FFF)
      || (point >= 0xAC00 && point <= 0xD7A3)) {
    thread_local folded_character unchanged;
    unchanged.letters.assign(1, {point, letter_kind::unspaced});
    return unchanged;
  }
  constexpr std::size_t cached_max = 8192;
  thread_local std::unordered_map<ucs4_t, folded_character> cache;
  if (const auto found = cache.find(point); found != cache.end())
    return found->second;
  if (cache.size() == cached_max)
    cache.clear();
  return cache[point] = fold_character(point);
}

/// Collapses repeated spaces, and recomposes syllables so that "ハ" does not
/// match "パ". Returns false if `next` must be appended as a separate letter.
bool join_with_last(std::u32string& letters, char32_t next, letter_kind kind) {
  if (letters.empty())
    return false;
  if (kind != letter_kind::unspaced)
    return next == U' ' && letters.back() == U' ';
  const auto syllable = uc_composition(letters.back(), next);
  if (syllable != 0)
    letters.back() = syllable;
  return syllable != 0;
}

/// Detects subword boundaries: "getHTTPServer2" splits into "get", "HTTP",
/// "Server" and "2".
bool begins_part(shape before, shape current, shape after) {
  if (current == shape::lower)
    return before == shape::other; // after a letter of a caseless script
  if (current == shape::upper && after == shape::lower)
    return true;
  return current != before;
}

/// Does not split a word with many short subwords. It is probably a token or a
/// hash, and each subword would become an index term.
void unmark_if_random(std::span<letter_info> word) {
  constexpr std::ptrdiff_t parts_max = 8;
  constexpr std::ptrdiff_t part_letters_min = 4; // on average
  const auto parts = std::ranges::count_if(word, &letter_info::may_begin_match);
  if (parts > parts_max && std::ssize(word) < parts * part_letters_min)
    for (auto& letter : word.subspan(1))
      letter.may_begin_match = false;
}

void mark_beginnings(folded_text& text, const std::vector<shape>& shapes) {
  const auto size = text.letters.size();
  for (std::size_t start = 0, end = 1; start < size; start = end++) {
    text.infos[start].may_begin_match = true;
    for (; text.continues_word(end); ++end)
      // Never split inside one source character, such as "Æ".
      if (text.infos[end].start != text.infos[end - 1].start)
        text.infos[end].may_begin_match
          |= begins_part(shapes[end - 1], shapes[end],
                         end + 1 < size ? shapes[end + 1] : shape::other);
    unmark_if_random({&text.infos[start], end - start});
    // Iterate backwards, so that a stem is not stemmed again.
    for (auto part = end - 1; part-- > start;)
      if (text.infos[part].may_begin_match)
        for (const auto stem : find_stems({&text.letters[part], end - part}))
          text.infos[part + stem].may_begin_match = true;
  }
}

} // namespace

folded_text::folded_text(std::string_view text) {
  const auto* bytes = reinterpret_cast<const std::uint8_t*>(text.data());
  std::vector<shape> shapes;
  shapes.reserve(text.size());
  letters.reserve(text.size());
  infos.reserve(text.size());
  auto previous = shape::other;
  for (std::uint32_t start = 0, end = 0; start < text.size(); start = end) {
    ucs4_t point = 0;
    end += static_cast<std::uint32_t>(
      u8_mbtouc(&point, bytes + start, text.size() - start));
    const auto& folded = fold_with_cache(point);
    for (const auto& [letter, kind] : folded.letters)
      if (!join_with_last(letters, letter, kind)) {
        letters += letter;
        infos.push_back({kind, previous == shape::hidden_blank, start, end});
        shapes.push_back(folded.form);
      }
    if (!infos.empty())
      infos.back().end = end; // include combining accents
    previous = folded.form;
  }
  mark_beginnings(*this, shapes);
}

} // namespace caucus::search
