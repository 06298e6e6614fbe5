// Reads and writes the headers of uploads and downloads.
#include "net/transfer/file_headers.hpp"

#include "support/encoding/base64.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <ctime>
#include <iomanip>
#include <locale>
#include <sstream>

namespace caucus::net {

std::optional<upload_metadata> read_upload_metadata(std::string_view header) {
  upload_metadata result;
  while (!header.empty()) {
    auto pair = trimmed(take_part(header, ','));
    const auto key = take_part(pair, ' ');
    auto* field = key == "conv"       ? &result.conv
                  : key == "filename" ? &result.filename
                  : key == "filetype" ? &result.filetype
                  : key == "cid"      ? &result.cid
                                      : nullptr;
    if (field == nullptr || pair.empty())
      continue;
    auto value = from_base64(pair);
    if (!value)
      return std::nullopt;
    *field = std::move(*value);
  }
  return result;
}

std::optional<byte_range> read_range(std::string_view header,
                                     std::uint64_t size) noexcept {
  if (ascii_lowercase(take_part(header, '=')) != "bytes"
      || header.find('-') == std::string_view::npos)
    return std::nullopt;
  const auto first_text = take_part(header, '-');
  const auto first = parse_number<std::uint64_t>(first_text);
  const auto last = parse_number<std::uint64_t>(header);
  if (first_text.empty() && last) // `-500` means the last 500 bytes
    return byte_range{size - std::min(*last, size), size};
  if (!first || (!header.empty() && (!last || *last < *first)))
    return std::nullopt;
  return byte_range{std::min(*first, size),
                    last && *last < size ? *last + 1 : size};
}

std::string_view inline_type_of(std::string_view type) noexcept {
  static constexpr std::string_view harmless[] = {
    "image/png",  "image/jpeg", "image/gif",   "image/webp",  "image/avif",
    "image/bmp",  "video/mp4",  "video/webm",  "video/ogg",   "video/quicktime",
    "audio/mpeg", "audio/mp4",  "audio/aac",   "audio/x-m4a", "audio/ogg",
    "audio/webm", "audio/wav",  "audio/x-wav", "audio/flac"};
  const auto essence = ascii_lowercase(trimmed(take_part(type, ';')));
  for (const auto known : harmless)
    if (essence == known)
      return known;
  return {};
}

std::string content_disposition(bool is_inline, std::string_view name) {
  std::string result = is_inline ? "inline" : "attachment";
  if (name.empty())
    return result;
  std::string plain; // fallback for clients without RFC 8187, such as curl
  std::string encoded;
  for (const char& c : name) {
    const std::string_view byte{&c, 1};
    const bool is_plain = is_plain_name(byte);
    plain += is_plain ? c : '_';
    encoded += is_plain ? std::string{byte} : '%' + to_hex(byte);
  }
  return result + "; filename=\"" + plain + "\"; filename*=UTF-8''" + encoded;
}

std::string http_date(unix_ms time) {
  const std::time_t seconds = time / 1000;
  std::tm fields{};
  ::gmtime_r(&seconds, &fields);
  std::ostringstream out;
  out.imbue(std::locale::classic());
  out << std::put_time(&fields, "%a, %d %b %Y %H:%M:%S GMT");
  return out.str();
}

} // namespace caucus::net
