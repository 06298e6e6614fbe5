// Reads and writes the headers of uploads and downloads.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::net {

/// The supported `Upload-Metadata` keys. The values are unvalidated bytes.
struct upload_metadata {
  std::string conv{};
  std::string filename{};
  std::string filetype{};
  std::string cid{};
};

/// Parses a header such as `filename YS5wbmc=,conv Zzox`. Returns nothing if a
/// supported key's value is not valid base64.
[[nodiscard]] std::optional<upload_metadata>
read_upload_metadata(std::string_view header);

struct byte_range {
  std::uint64_t begin = 0;
  std::uint64_t end = 0; // exclusive

  friend bool operator==(const byte_range&, const byte_range&) = default;
};

/// Parses a `Range` header for a file of `size` bytes. An empty range is
/// unsatisfiable (416). Returns nullopt, meaning the whole file, if the header
/// is absent, malformed or has several ranges (RFC 9110, section 14.2).
[[nodiscard]] std::optional<byte_range> read_range(std::string_view header,
                                                   std::uint64_t size) noexcept;

/// Returns the Content-Type for displaying a file of the declared `type`
/// inline. Empty unless it is an image, video or audio format that cannot run
/// scripts.
[[nodiscard]] std::string_view inline_type_of(std::string_view type) noexcept;

/// The value of Content-Disposition (RFC 6266). It is printable ASCII, whatever
/// `name` is.
[[nodiscard]] std::string content_disposition(bool is_inline,
                                              std::string_view name);

/// Formats a time as in `Sun, 06 Nov 1994 08:49:37 GMT`.
[[nodiscard]] std::string http_date(unix_ms time);

} // namespace caucus::net
