// Wraps libsodium's Base64 and hex codecs, which do not need `sodium_init`.
#include "support/encoding/base64.hpp"

#include <algorithm>
#include <sodium.h>

namespace caucus {

namespace {

const unsigned char* unsigned_data(std::string_view bytes) noexcept {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string encode_base64(std::string_view bytes, int variant) {
  std::string text(sodium_base64_encoded_len(bytes.size(), variant), '\0');
  sodium_bin2base64(text.data(), text.size(), unsigned_data(bytes),
                    bytes.size(), variant);
  text.pop_back(); // the null byte
  return text;
}

std::optional<std::string> decode_base64(std::string_view text, int variant) {
  // Reject non-ASCII bytes here, because libsodium 1.0.18 accepts bytes above
  // 127 as the last Base64 digit.
  if (std::ranges::any_of(text, [](unsigned char byte) { return byte > 127; }))
    return std::nullopt;
  std::string bytes(text.size(), '\0');
  std::size_t size = 0;
  if (!text.empty()
      && sodium_base642bin(reinterpret_cast<unsigned char*>(bytes.data()),
                           bytes.size(), text.data(), text.size(), nullptr,
                           &size, nullptr, variant)
           != 0)
    return std::nullopt;
  bytes.resize(size);
  return bytes;
}

} // namespace

std::string to_base64url(std::string_view bytes) {
  return encode_base64(bytes, sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

std::optional<std::string> from_base64url(std::string_view text) {
  return decode_base64(text, sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

std::string to_base64(std::string_view bytes) {
  return encode_base64(bytes, sodium_base64_VARIANT_ORIGINAL);
}

std::optional<std::string> from_base64(std::string_view text) {
  return decode_base64(text, sodium_base64_VARIANT_ORIGINAL);
}

std::string to_hex(std::string_view bytes) {
  std::string text(2 * bytes.size() + 1, '\0');
  sodium_bin2hex(text.data(), text.size(), unsigned_data(bytes), bytes.size());
  text.pop_back(); // the null byte
  return text;
}

} // namespace caucus
