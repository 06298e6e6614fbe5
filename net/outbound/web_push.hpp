// Encrypts notifications for browsers (RFC 8291), and signs the requests
// (RFC 8292).
#pragma once

#include "model/time.hpp"
#include "net/outbound/keys.hpp"

#include <string>
#include <string_view>

namespace caucus::outbound {

/// A push subscription's public key (65 bytes) and auth secret (16 bytes).
struct browser_keys {
  std::string_view point;
  std::string_view secret;
};

/// Encrypts `text` as a Web Push request body. Each message needs new random
/// bytes: 32 for the ephemeral key `scalar`, and 16 for `salt`. Empty if the
/// browser's key is invalid.
[[nodiscard]] std::string seal(std::string_view text,
                               const browser_keys& browser,
                               std::string_view scalar, std::string_view salt);

/// Builds the VAPID `Authorization` header for a request to `url`. `contact` is
/// the operator's mailto: or https: URI, or empty.
[[nodiscard]] std::string vapid(const curve_key& key, std::string_view url,
                                std::string_view contact, unix_ms now);

} // namespace caucus::outbound
