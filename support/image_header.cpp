// Finds the dimensions in the header of each image format.
#include "support/image_header.hpp"

#include <algorithm>
#include <cstdlib>

namespace caucus {

namespace {

/// Each `read_*` method returns the pixel count, or 0 for an invalid header.
class image_header_parser {
public:
  explicit image_header_parser(std::string_view bytes) : bytes_(bytes) {}

  std::optional<image_header> parse() {
    image_header header;
    if (has(0, "\x89PNG\r\n\x1a\n") && has(12, "IHDR"))
      header = {"image/png", big_endian(16, 4) * big_endian(20, 4)};
    else if (has(0, "\xff\xd8\xff"))
      header = {"image/jpeg", read_jpeg()};
    else if (has(0, "GIF87a") || has(0, "GIF89a"))
      header = {"image/gif", read_gif()};
    else if (has(0, "RIFF") && has(8, "WEBP"))
      header = {"image/webp", read_webp()};
    else if (has(0, "BM"))
      header = {"image/bmp", read_bmp()};
    if (is_truncated_ || header.pixels == 0)
      return std::nullopt;
    return header;
  }

private:
  /// ITU-T T.81, annex B. Skips stray bytes between segments, like libjpeg.
  std::uint64_t read_jpeg() {
    for (std::size_t at = 2; !is_truncated_;) {
      const auto marker = byte(at) == 0xff ? byte(at + 1) : 0;
      if (marker <= 1 || marker == 0xff || (marker >= 0xd0 && marker <= 0xd7))
        ++at;
      else if (marker >= 0xc0 && marker <= 0xcf && marker != 0xc4
               && marker != 0xc8 && marker != 0xcc) // start of frame
        return big_endian(at + 5, 2) * big_endian(at + 7, 2);
      else if (marker < 0xc0 || (marker >= 0xd8 && marker <= 0xda))
        return 0;
      else
        at += 2 + big_endian(at + 2, 2);
    }
    return 0;
  }

  /// Browsers enlarge the canvas to fit the first frame, and clip later frames.
  std::uint64_t read_gif() {
    const auto flags = byte(10);
    std::size_t at = 13 + ((flags & 0x80) != 0 ? 6U << (flags & 7) : 0U);
    while (byte(at) == '!') { // skip extension sub-blocks, up to an empty one
      for (at += 2; byte(at) != 0;)
        at += 1 + byte(at);
      ++at;
    }
    if (byte(at) != ',')
      return 0;
    const auto right = little_endian(at + 1, 2) + little_endian(at + 5, 2);
    const auto bottom = little_endian(at + 3, 2) + little_endian(at + 7, 2);
    return std::max(little_endian(6, 2), right)
           * std::max(little_endian(8, 2), bottom);
  }

  /// RFC 9649. Decoders reject a frame that exceeds the canvas of `VP8X`.
  std::uint64_t read_webp() {
    constexpr std::uint64_t side_mask = 0x3fff;
    if (has(12, "VP8X"))
      return (little_endian(24, 3) + 1) * (little_endian(27, 3) + 1);
    if (has(12, "VP8 "))
      return (little_endian(26, 2) & side_mask)
             * (little_endian(28, 2) & side_mask);
    if (!has(12, "VP8L"))
      return 0;
    const auto sides = little_endian(21, 4);
    return ((sides & side_mask) + 1) * (((sides >> 14) & side_mask) + 1);
  }

  std::uint64_t read_bmp() {
    // Reject BMP compression methods above 3, which can embed a JPEG or PNG
    // with its own dimensions.
    if (little_endian(14, 4) < 40 || little_endian(30, 4) > 3)
      return 0;
    // The height is negative if the rows are stored from the top down.
    const std::int64_t height = static_cast<std::int32_t>(little_endian(22, 4));
    return little_endian(18, 4) * static_cast<std::uint64_t>(std::abs(height));
  }

  bool has(std::size_t at, std::string_view text) const {
    return at <= bytes_.size() && bytes_.substr(at).starts_with(text);
  }

  std::uint64_t byte(std::size_t at) {
    if (at < bytes_.size())
      return static_cast<unsigned char>(bytes_[at]);
    is_truncated_ = true;
    return 0;
  }

  std::uint64_t big_endian(std::size_t at, std::size_t size) {
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < size; ++i)
      value = (value << 8) | byte(at + i);
    return value;
  }

  std::uint64_t little_endian(std::size_t at, std::size_t size) {
    std::uint64_t value = 0;
    for (std::size_t i = 0; i < size; ++i)
      value |= byte(at + i) << (8 * i);
    return value;
  }

  std::string_view bytes_;
  bool is_truncated_ = false;
};

} // namespace

std::optional<image_header> read_image_header(std::string_view bytes) noexcept {
  return image_header_parser{bytes}.parse();
}

} // namespace caucus
