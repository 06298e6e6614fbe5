// Base64url without padding (RFC 4648, section 5), for browsers, tokens and
// cursors.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

inline constexpr std::string_view base64url_letters
  = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

[[nodiscard]] inline std::string to_base64url(std::string_view bytes) {
  std::string out;
  std::uint32_t bits = 0;
  unsigned count = 0;
  for (const unsigned char byte : bytes) {
    bits = bits << 8 | byte;
    for (count += 8; count >= 6; count -= 6)
      out.push_back(base64url_letters[bits >> (count - 6) & 63]);
  }
  if (count > 0)
    out.push_back(base64url_letters[bits << (6 - count) & 63]);
  return out;
}

/// Appends to `bytes`. Returns false if a letter is wrong. Ignores the bits
/// that fill the last letter.
[[nodiscard]] inline bool from_base64url(std::string_view text,
                                         std::string& bytes) {
  std::uint32_t bits = 0;
  unsigned count = 0;
  for (const char letter : text) {
    const auto value = base64url_letters.find(letter);
    if (value == std::string_view::npos)
      return false;
    bits = bits << 6 | static_cast<std::uint32_t>(value);
    count += 6;
    if (count >= 8) {
      count -= 8;
      bytes.push_back(static_cast<char>(bits >> count & 255));
    }
  }
  return true;
}

} // namespace caucus
