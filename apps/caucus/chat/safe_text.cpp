// Makes text safe to print, and fits it to the terminal.
#include "apps/caucus/chat/safe_text.hpp"

#include "support/encoding/utf8.hpp"
#include "support/scripts.hpp"

#include <algorithm>
#include <clocale>
#include <langinfo.h>
#include <wchar.h>

namespace caucus::cli::chat {

namespace {

constexpr char32_t replacement = U'\uFFFD';
constexpr char32_t line_break = U'\u23CE';

bool is_control(char32_t c) noexcept {
  return c < 0x20 || (c >= 0x7F && c < 0xA0) || c == 0x2028 || c == 0x2029;
}

bool turns_direction(char32_t c) noexcept {
  return c == 0x61C || c == 0x200E || c == 0x200F
         || (c >= 0x202A && c <= 0x202E) || (c >= 0x2066 && c <= 0x2069);
}

/// How many columns a code point takes on the terminal. Uses the locale.
std::size_t columns_of(char32_t point) noexcept {
  const int columns = ::wcwidth(static_cast<wchar_t>(point));
  return columns < 0 ? 1 : columns; // ncurses uses 1 cell if unknown
}

/// How many leading characters of `text` fit into `columns`.
std::size_t count_fitting(std::u32string_view text, std::size_t columns) {
  std::size_t width = 0;
  for (std::size_t i = 0; i < text.size(); ++i)
    if ((width += columns_of(text[i])) > columns)
      return i;
  return text.size();
}

} // namespace

std::u32string code_points(std::string_view text) {
  std::u32string result;
  while (!text.empty()) {
    const auto [size, whole, point] = first_piece(text);
    result += point;
    text.remove_prefix(whole ? size : 1);
  }
  return result;
}

std::string safe_text(std::string_view text) {
  auto points = code_points(text);
  for (auto& c : points) {
    if (c == U'\n')
      c = line_break;
    else if (c == U'\t')
      c = U' ';
    else if (is_control(c) || turns_direction(c))
      c = replacement;
  }
  return encode_utf8(points);
}

std::string typed_text(std::string_view line) {
  auto points = code_points(line);
  if (line.find('\n') == line.npos)
    std::replace(points.begin(), points.end(), U'\t', U' ');
  std::erase_if(points, [](char32_t point) {
    return is_control(point) && point != U'\n' && point != U'\t';
  });
  while (points.ends_with(U' ') || points.ends_with(U'\n'))
    points.pop_back();
  return encode_utf8(points);
}

void use_utf8_locale() {
  const auto* set = std::setlocale(LC_CTYPE, "");
  if (set == nullptr || std::string_view{::nl_langinfo(CODESET)} != "UTF-8")
    std::setlocale(LC_CTYPE, "C.UTF-8");
}

std::size_t width_of(std::u32string_view text) noexcept {
  std::size_t width = 0;
  for (const auto c : text)
    width += columns_of(c);
  return width;
}

std::vector<std::string> wrap(std::string_view line, std::size_t columns,
                              std::size_t indent) {
  columns = std::max<std::size_t>(columns, 4);
  indent = std::min(indent, columns / 2);
  const auto all = code_points(line);
  std::u32string_view rest{all};
  std::vector<std::string> rows;
  do {
    const auto first = rows.empty();
    const auto room = columns - (first ? 0 : indent);
    auto fits = count_fitting(rest, room);
    if (fits < rest.size()) {
      const auto blank = rest.substr(0, fits + 1).rfind(U' ');
      if (blank != rest.npos && blank > room / 2)
        fits = blank;
    }
    rows.push_back(std::string(first ? 0 : indent, ' ')
                   + encode_utf8(rest.substr(0, fits)));
    rest.remove_prefix(fits);
    while (rest.starts_with(U' '))
      rest.remove_prefix(1);
  } while (!rest.empty());
  return rows;
}

std::string cut_to(std::string_view text, std::size_t columns) {
  const auto all = code_points(text);
  return encode_utf8(all.substr(0, count_fitting(all, columns)));
}

} // namespace caucus::cli::chat
