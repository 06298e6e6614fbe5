// Unicode validation and normalisation, implemented with libunistring.
#include "support/encoding/utf8.hpp"

#include "support/scripts.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <unictype.h>
#include <uninorm.h>
#include <unistr.h>

namespace caucus {

namespace {

const std::uint8_t* bytes_of(std::string_view text) noexcept {
  return reinterpret_cast<const std::uint8_t*>(text.data());
}

constexpr char32_t zero_width_joiner = 0x200D;
constexpr char32_t zero_width_non_joiner = 0x200C;
constexpr char32_t emoji_selector = 0xFE0F;
constexpr char32_t keycap = 0x20E3;
constexpr char32_t black_flag = 0x1F3F4;
constexpr char32_t line_break_symbol = 0x23CE;
constexpr char32_t space_symbol = 0x2423;

/// Returns the text's code points after NFC normalisation.
std::u32string points_of(std::string_view text) {
  std::size_t size = 0;
  const std::unique_ptr<std::uint8_t, decltype(&std::free)> bytes{
    u8_normalize(UNINORM_NFC, bytes_of(text), text.size(), nullptr, &size),
    &std::free};
  std::u32string points;
  ucs4_t point = 0;
  for (std::size_t at = 0; bytes != nullptr && at < size;) {
    at += static_cast<std::size_t>(
      u8_mbtouc(&point, bytes.get() + at, size - at));
    points.push_back(point);
  }
  return points;
}

/// Characters that are visible by their category, but look empty.
bool is_blank_shape(char32_t point) {
  return point == 0x2800                         // braille pattern blank
         || (point >= 0xFFF9 && point <= 0xFFFC) // annotations, objects
         || point == 0x1D159                     // musical null notehead
         || point == 0x13441                     // Egyptian full and half blank
         || point == 0x13442 || (point >= 0xFDD0 && point <= 0xFDEF)
         || (point & 0xFFFE) == 0xFFFE; // noncharacters
}

/// Code points unknown to this libunistring version count as visible, because
/// most of them are new emoji.
bool is_visible(char32_t point) {
  constexpr std::uint32_t hidden = UC_CATEGORY_MASK_M | UC_CATEGORY_MASK_Z
                                   | UC_CATEGORY_MASK_Cc | UC_CATEGORY_MASK_Cf;
  return !uc_is_general_category_withtable(point, hidden)
         && !uc_is_property_default_ignorable_code_point(point)
         && !is_blank_shape(point);
}

/// Whether a font may draw nothing for the character. Unlike in `is_visible`,
/// unknown code points are suspect, and combining marks are not.
bool may_be_invisible(char32_t point) {
  return uc_is_general_category_withtable(point, UC_CATEGORY_MASK_C
                                                   | UC_CATEGORY_MASK_Z)
         || uc_is_property_default_ignorable_code_point(point)
         || is_blank_shape(point);
}

bool is_joiner(char32_t point) {
  return point == zero_width_joiner || point == zero_width_non_joiner;
}

bool is_emoji_tag(char32_t point) {
  return point >= 0xE0020 && point <= 0xE007F;
}

bool is_blank(char32_t point) {
  return is_joiner(point)
         || uc_is_general_category_withtable(point, UC_CATEGORY_MASK_Z);
}

/// Emoji that are shown as plain text unless U+FE0F follows.
bool wants_selector(char32_t point, char32_t next) {
  return uc_is_property_emoji(point)
         && !uc_is_property_emoji_presentation(point)
         && !uc_is_property_emoji_modifier(next)
         && (point >= 0x80 || next == keycap); // 0-9, # and * only as keycaps
}

bool is_space(char32_t point) {
  return uc_is_general_category_withtable(point, UC_CATEGORY_MASK_Z
                                                   | UC_CATEGORY_MASK_Cc)
         || is_blank_shape(point);
}

/// Whether the invisible character `point` affects how `previous` is rendered,
/// as in emoji sequences and in Arabic and Asian scripts.
bool shapes_previous(char32_t previous, char32_t point) {
  if (is_emoji_tag(point))
    return previous == black_flag || is_emoji_tag(previous);
  if (point == emoji_selector)
    return uc_is_property_emoji(previous);
  const bool selects = uc_is_property_variation_selector(point)
                       && !uc_is_property_variation_selector(previous);
  return (is_joiner(point) || selects) && previous >= 0x600
         && !is_joiner(previous);
}

/// Returns the length of the invalid sequence at the start of `text`: the lead
/// byte and up to as many continuation bytes as it declares. libunistring
/// versions differ here, but all nodes must sanitise text identically.
std::size_t broken_size(std::string_view text) {
  const auto* bytes = bytes_of(text);
  if (bytes[0] < 0xC2 || bytes[0] > 0xF7)
    return 1;
  const auto end
    = std::min<std::size_t>(std::countl_one(bytes[0]), text.size());
  std::size_t size = 1;
  while (size < end && std::countl_one(bytes[size]) == 1)
    ++size;
  return size;
}

} // namespace

bool valid_utf8(std::string_view text) noexcept {
  return u8_check(bytes_of(text), text.size()) == nullptr;
}

utf8_piece first_piece(std::string_view text) noexcept {
  ucs4_t point = 0;
  const auto size = u8_mbtoucr(&point, bytes_of(text), text.size());
  if (size < 0)
    return {broken_size(text), false, 0xFFFD};
  return {static_cast<std::size_t>(size), true, point};
}

void append_utf8(std::string& out, char32_t point) {
  std::array<std::uint8_t, 4> bytes{};
  const auto size = u8_uctomb(bytes.data(), point, bytes.size());
  out.append(bytes.begin(), bytes.begin() + size);
}

bool shows_something(std::string_view text) {
  while (!text.empty()) {
    const auto piece = first_piece(text);
    if (is_visible(piece.point))
      return true;
    text.remove_prefix(piece.size);
  }
  return false;
}

std::string visible_text(std::string_view text) {
  std::string result;
  for (char32_t previous = ' '; !text.empty();) {
    const auto [size, whole, point] = first_piece(text);
    const bool imitates_notation = text.starts_with("<U+")
                                   || point == line_break_symbol
                                   || point == space_symbol;
    text.remove_prefix(size);
    if (point == '\n') {
      append_utf8(result, line_break_symbol);
    } else if (point == ' ') {
      const bool is_alone = previous != ' ' && !text.empty() && text[0] != ' ';
      append_utf8(result, is_alone ? point : space_symbol);
    } else if (imitates_notation || may_be_invisible(point)) {
      std::array<char, 16> code{};
      std::snprintf(code.data(), code.size(), "<U+%04X>", unsigned{point});
      result += code.data();
    } else {
      append_utf8(result, point);
    }
    previous = point;
  }
  return result;
}

std::string reaction_form(std::string_view text) {
  auto points = points_of(line_form(text));
  std::erase_if(points, uc_is_property_variation_selector);
  std::string result;
  for (std::size_t i = 0; i < points.size(); ++i) {
    append_utf8(result, points[i]);
    if (wants_selector(points[i], i + 1 < points.size() ? points[i + 1] : 0))
      append_utf8(result, emoji_selector);
  }
  return result;
}

bool is_single_emoji(std::string_view text) {
  auto points = points_of(text);
  std::erase_if(points, [](char32_t point) {
    return point == emoji_selector || is_emoji_tag(point);
  });
  const auto is_flag_letter
    = [](char32_t x) { return x >= 0x1F1E6 && x <= 0x1F1FF; };
  if (points.size() == 2
      && (points[1] == keycap || std::ranges::all_of(points, is_flag_letter)))
    return true;
  std::erase_if(points, uc_is_property_emoji_modifier);
  for (std::size_t i = 0; i < points.size(); ++i)
    if (i % 2 == 0 ? !uc_is_property_extended_pictographic(points[i])
                   : points[i] != zero_width_joiner)
      return false;
  const auto is_enclosed_letter = [](char32_t x) {
    return (x >= 0x1F100 && x <= 0x1F2FF) || x == 0x2139 || x == 0x24C2;
  };
  if (points.size() > 1 && std::ranges::any_of(points, is_enclosed_letter))
    return false; // joined letter emoji could spell a word
  constexpr std::size_t family_of_four = 7; // the longest emoji, with joiners
  return !points.empty() && points.size() <= family_of_four;
}

bool has_whitespace(std::string_view text) {
  return std::ranges::any_of(points_of(text), is_space);
}

bool disturbs_line(std::string_view text) {
  return std::ranges::any_of(points_of(text), [](char32_t point) {
    return uc_is_general_category_withtable(point, UC_CATEGORY_MASK_Cc)
           || (point >= 0x2028 && point <= 0x202E)
           || (point >= 0x2066 && point <= 0x2069);
  });
}

std::string composed_form(std::string_view text) {
  return encode_utf8(points_of(text));
}

std::string line_form(std::string_view text, std::size_t characters_max) {
  std::string line;
  char32_t previous = U' ';
  for (const auto point : points_of(text)) {
    const bool is_kept = is_space(point)
                           ? previous != U' '
                           : !uc_is_property_default_ignorable_code_point(point)
                               || shapes_previous(previous, point);
    if (is_kept) {
      previous = is_space(point) ? U' ' : point;
      append_utf8(line, previous);
    }
  }
  // Normalise again, because a dropped character may have separated a letter
  // from its combining mark.
  auto points = points_of(line).substr(0, characters_max);
  while (!points.empty() && is_blank(points.back()))
    points.pop_back();
  line.clear();
  for (const auto point : points)
    append_utf8(line, point);
  return std::ranges::any_of(points, is_visible) ? line : std::string{};
}

} // namespace caucus
