// Treats arbitrary bytes as an image. A download checks only the start of a
// file, so later bytes must never change the result.
#include "support/image_header.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  const std::string_view bytes{reinterpret_cast<const char*>(data), size};
  const auto whole = caucus::read_image_header(bytes);
  const auto start = caucus::read_image_header(bytes.substr(0, size / 2));
  if (start && (!whole || whole->pixels != start->pixels))
    std::abort();
  return 0;
}
