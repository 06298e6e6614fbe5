// Percent-encoding for URLs and forms (RFC 3986).
#pragma once

#include "support/text.hpp"

#include <string>
#include <string_view>

namespace caucus {

/// Percent-encodes `text` with uppercase hex digits, which S3 signatures
/// require.
[[nodiscard]] inline std::string url_encoded(std::string_view text) {
  constexpr const char* digits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text)
    if (is_plain_name({&c, 1}) || c == '~')
      out += c;
    else
      out += {'%', digits[(c >> 4) & 15], digits[c & 15]};
  return out;
}

} // namespace caucus
