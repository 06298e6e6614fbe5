// Tests that the dimensions read from the header of each image format match
// those of the decoded image.
#include "support/image_header.hpp"

#include <doctest/doctest.h>

namespace caucus::image_header_test {

using namespace std::string_view_literals;

TEST_CASE(
  "a complete image header gives its pixels, and a truncated one nothing") {
  // All are 513 by 258 pixels.
  for (const auto bytes :
       {"\x89PNG\r\n\x1a\n\0\0\0\rIHDR\0\0\2\1\0\0\1\2"sv,
        // A JPEG whose metadata contains a small frame header. Stray bytes and
        // the real, progressive frame header follow.
        "\xff\xd8\xff\xe1\0\13\xff\xc0\0\21\10\0\1\0\1"
        "xx\xff\xff\xc2\0\21\10\1\2\2\1"sv,
        "GIF87a\1\2\2\1\0\0\0,\0\0\0\0\1\0\1\0"sv,
        // A GIF whose first frame is larger than its one-pixel canvas.
        "GIF89a\1\0\1\0\x80\0\0rgbrgb!\xfe\1,\0,\1\0\2\0\0\2\0\1"sv,
        "RIFFsizeWEBPVP8Xsize\2\0\0\0\0\2\0\1\1\0"sv,
        "RIFFsizeWEBPVP8 sizetag\x9d\1\x2a\1\xc2\2\1"sv,
        "RIFFsizeWEBPVP8Lsize/\0\x42\x40\0"sv,
        "BMsize....data(\0\0\0\1\2\0\0\xfe\xfe\xff\xff\1\0\10\0\1\0\0\0"sv}) {
    CHECK(read_image_header(bytes).value_or(image_header{}).pixels
          == 513 * 258);
    for (std::size_t size = 0; size < bytes.size(); ++size)
      CHECK_FALSE(read_image_header(bytes.substr(0, size)).has_value());
  }
}

TEST_CASE("formats that can hide a larger image are not recognized") {
  for (const auto bytes :
       {"<svg/>"sv, "\0\0\1\0\1\0\20\20"sv /* ICO */, "\0\0\0\40ftypavif"sv,
        "BMsize....data(\0\0\0\1\0\0\0\1\0\0\0\1\0\0\0\5\0\0\0"sv})
    CHECK_FALSE(read_image_header(bytes).has_value());
}

} // namespace caucus::image_header_test
