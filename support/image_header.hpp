// Reads the format and the dimensions of an image without decoding it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace caucus {

struct image_header {
  std::string_view type;    // the media type; a string literal
  std::uint64_t pixels = 0; // width times height; never 0
};

/// Recognises PNG, JPEG, GIF, WebP and BMP by their content, as browsers do.
/// `bytes` is the start of a file. Returns nothing for other formats, and if
/// the header is malformed or incomplete.
///
/// AVIF is left out on purpose: its frames may be larger than its header says.
[[nodiscard]] std::optional<image_header>
read_image_header(std::string_view bytes) noexcept;

} // namespace caucus
