// Distinguishes randomly generated secrets from human-chosen ones.
#pragma once

#include "support/text.hpp"

#include <algorithm>
#include <cstddef>
#include <set>
#include <string_view>
#include <utility>

namespace caucus {

/// Whether `secret` looks like at least 32 random bytes in base64 or hex,
/// without long repeats or runs. Use it for secrets that are exposed to offline
/// guessing.
[[nodiscard]] inline bool is_strong_secret(std::string_view secret) {
  constexpr std::size_t length_min = 43;
  constexpr std::size_t patterns_min = 32;
  const auto is_base64 = [](char c) {
    return is_letter_or_digit(c)
           || std::string_view{"+/-_="}.find(c) != std::string_view::npos;
  };
  // Count the distinct three-character patterns. A pattern consists of the
  // differences between adjacent characters, so "abc" and "123" are the same.
  std::set<std::pair<int, int>> patterns;
  for (std::size_t i = 2; i < secret.size(); ++i)
    patterns.emplace(secret[i] - secret[i - 1], secret[i - 1] - secret[i - 2]);
  const bool is_phrase
    = secret.find_first_not_of("abcdefghijklmnopqrstuvwxyz-_")
      == std::string_view::npos;
  return !is_phrase && secret.size() >= length_min
         && patterns.size() >= patterns_min
         && std::ranges::all_of(secret, is_base64);
}

} // namespace caucus
