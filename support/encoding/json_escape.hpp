// Escapes strings for JSON.
#pragma once

#include <string>
#include <string_view>

namespace caucus {

/// Appends UTF-8 text with JSON escaping, but without quotes. Replicas store
/// the output, so the escaping must never change.
void append_json_escaped(std::string& out, std::string_view text);

} // namespace caucus
