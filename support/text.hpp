// String parsing helpers.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus {

/// Empty unless all of `text` is a number that fits into `Int`.
template <class Int>
[[nodiscard]] std::optional<Int> parse_number(std::string_view text,
                                              int base = 10) noexcept {
  Int value = 0;
  const auto* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value, base);
  if (error != std::errc{} || stop != end)
    return std::nullopt;
  return value;
}

/// The number at the beginning of `text`, or 0.
[[nodiscard]] inline std::uint64_t
leading_number(std::string_view text) noexcept {
  std::uint64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value);
  return value;
}

/// Returns the prefix of `text` before the first separator, and removes both
/// the prefix and the separator from `text`.
inline std::string_view take_part(std::string_view& text,
                                  char separator = '/') noexcept {
  const auto part = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(part.size() + 1, text.size()));
  return part;
}

/// ASCII only, and independent of the locale.
[[nodiscard]] constexpr bool is_letter_or_digit(char c) noexcept {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z')
         || (c >= '0' && c <= '9');
}

/// ASCII only, and independent of the locale.
[[nodiscard]] inline std::string ascii_lowercase(std::string_view text) {
  std::string result{text};
  for (char& c : result)
    if (c >= 'A' && c <= 'Z')
      c = static_cast<char>(c - 'A' + 'a');
  return result;
}

/// Whether `text` has only letters, digits, `.`, `_` and `-`.
[[nodiscard]] inline bool is_plain_name(std::string_view text) noexcept {
  return std::ranges::all_of(text, [](char c) {
    return is_letter_or_digit(c) || c == '.' || c == '_' || c == '-';
  });
}

/// Trims the spaces around a value, such as an item in an HTTP header list.
[[nodiscard]] constexpr std::string_view
trimmed(std::string_view text) noexcept {
  const auto first = text.find_first_not_of(" 	");
  return first == std::string_view::npos
           ? std::string_view{}
           : text.substr(first, text.find_last_not_of(" 	") + 1 - first);
}

} // namespace caucus
