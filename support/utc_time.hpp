// Formats a point in time for operators.
#pragma once

#include <cstdint>
#include <ctime>
#include <string>

namespace caucus {

/// Formats Unix milliseconds in UTC, with a `std::strftime` format. Returns an
/// empty string if the result exceeds 63 bytes.
[[nodiscard]] inline std::string format_utc(std::int64_t time_ms,
                                            const char* format) {
  const std::time_t seconds = time_ms / 1000;
  std::tm fields{};
  ::gmtime_r(&seconds, &fields);
  char text[64];
  return {text, std::strftime(text, sizeof text, format, &fields)};
}

} // namespace caucus
