// Base64 and hex encoding (RFC 4648), implemented with libsodium.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace caucus {

/// URL-safe Base64 without padding, for browsers, tokens and cursors.
[[nodiscard]] std::string to_base64url(std::string_view bytes);

/// Returns nullopt unless `text` is canonical unpadded URL-safe Base64.
[[nodiscard]] std::optional<std::string> from_base64url(std::string_view text);

/// Standard Base64, with `+`, `/` and padding.
[[nodiscard]] std::string to_base64(std::string_view bytes);

/// Returns nullopt unless `text` is canonical padded Base64.
[[nodiscard]] std::optional<std::string> from_base64(std::string_view text);

/// Encodes `bytes` as lowercase hex digits.
[[nodiscard]] std::string to_hex(std::string_view bytes);

} // namespace caucus
