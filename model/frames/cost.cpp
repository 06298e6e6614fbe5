// Estimates the number of search index terms in a string.
#include "model/frames/cost.hpp"

namespace caucus {

namespace {

enum class ascii_class { other, lower, upper, digit };

ascii_class classify_ascii(unsigned char byte) noexcept {
  if (byte >= 'a' && byte <= 'z')
    return ascii_class::lower;
  if (byte >= 'A' && byte <= 'Z')
    return ascii_class::upper;
  return byte >= '0' && byte <= '9' ? ascii_class::digit : ascii_class::other;
}

} // namespace

std::size_t estimate_terms(std::string_view text) noexcept {
  constexpr std::size_t han_letter_bytes = 3;
  std::size_t ascii_terms = 0;
  std::size_t other_bytes = 0;
  auto previous = ascii_class::other;
  for (const unsigned char byte : text) {
    const auto current = classify_ascii(byte);
    if (byte >= 0x80)
      ++other_bytes;
    else if (current != previous && current != ascii_class::other
             && (current != ascii_class::lower
                 || previous == ascii_class::other))
      ++ascii_terms;
    previous = current;
  }
  return ascii_terms + other_bytes / han_letter_bytes;
}

} // namespace caucus
