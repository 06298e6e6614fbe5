// Escapes strings for JSON.
#include "support/encoding/json_escape.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

namespace caucus {

namespace {

/// The bytes that need escaping. A lookup table, because this is the hot loop.
constexpr auto is_special = [] {
  std::array<bool, 256> result{};
  std::fill_n(result.begin(), 0x20, true);
  result['"'] = result['\\'] = true;
  return result;
}();

void append_escape(std::string& out, char c) {
  constexpr std::string_view hex = "0123456789abcdef";
  switch (c) {
    case '"': out.append("\\\""); return;
    case '\\': out.append("\\\\"); return;
    case '\n': out.append("\\n"); return;
    case '\r': out.append("\\r"); return;
    case '\t': out.append("\\t"); return;
    default: break;
  }
  auto code = static_cast<unsigned char>(c);
  out.append("\\u00");
  out.push_back(hex[code >> 4]);
  out.push_back(hex[code & 15]);
}

} // namespace

void append_json_escaped(std::string& out, std::string_view text) {
  std::size_t start = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!is_special[static_cast<unsigned char>(text[at])])
      continue;
    out.append(text.substr(start, at - start));
    append_escape(out, text[at]);
    start = at + 1;
  }
  out.append(text.substr(start));
}

} // namespace caucus
