// Reads and writes the headers of uploads and downloads.
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace caucus::net {

/// The keys of `Upload-Metadata` that we know. The values are any bytes.
struct upload_metadata {
  std::string conv{};
  std::string filename{};
  std::string filetype{};
  std::string cid{};
};

/// Reads `filename YS5wbmc=,conv Zzox`. Empty if a known key has no base64.
[[nodiscard]] std::optional<upload_metadata>
read_upload_metadata(std::string_view header);

struct byte_range {
  std::uint64_t begin = 0;
  std::uint64_t end = 0; // behind the last byte

  friend bool operator==(const byte_range&, const byte_range&) = default;
};

/// Reads `Range` for a file of `size` bytes. A range without bytes means 416.
/// Nothing means the whole file: the header is absent or malformed, or has
/// several ranges (RFC 9110, section 14.2).
[[nodiscard]] std::optional<byte_range> read_range(std::string_view header,
                                                   std::uint64_t size) noexcept;

/// The Content-Type with which a browser may show a file whose uploader called
/// it `type`. Empty for all but pictures, video and audio that run no script.
[[nodiscard]] std::string_view inline_type_of(std::string_view type) noexcept;

/// The value of Content-Disposition (RFC 6266). It is printable ASCII, whatever
/// `name` is.
[[nodiscard]] std::string content_disposition(bool is_inline,
                                              std::string_view name);

/// Like `Sun, 06 Nov 1994 08:49:37 GMT`.
[[nodiscard]] std::string http_date(unix_ms time);

} // namespace caucus::net
