// Treats arbitrary bytes as an image. A download checks only the start of a
// file, so later bytes must never change the result.
#include "support/image_header.hpp"
#include "tests/fuzz/target.hpp"

namespace caucus::image_header_fuzz {

FUZZ_TARGET(image_header, bytes) {
  const auto whole = read_image_header(bytes);
  const auto start = read_image_header(bytes.substr(0, bytes.size() / 2));
  if (start && (!whole || whole->pixels != start->pixels))
    std::abort();
}

} // namespace caucus::image_header_fuzz
