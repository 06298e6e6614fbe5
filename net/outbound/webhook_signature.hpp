// Signs webhook requests according to the Standard Webhooks specification
// (https://www.standardwebhooks.com).
#pragma once

#include "model/time.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace caucus::outbound {

/// A random secret, `whsec_...`. The receiver needs it to check signatures.
[[nodiscard]] std::string new_webhook_secret();

/// Generates a random `webhook-id`. Reuse the id when retrying a delivery.
[[nodiscard]] std::string new_webhook_id();

/// Builds the id, timestamp and signature headers. `secrets` is a
/// space-separated list, and each secret contributes one signature.
[[nodiscard]] std::vector<std::string> webhook_headers(std::string_view secrets,
                                                       std::string_view id,
                                                       unix_ms now,
                                                       std::string_view body);

} // namespace caucus::outbound
