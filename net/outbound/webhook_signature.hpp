// Signs webhooks as the Standard Webhooks specification says
// (https://www.standardwebhooks.com).
#pragma once

#include "model/time.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace caucus::outbound {

/// A random secret, `whsec_...`. The receiver needs it to check signatures.
[[nodiscard]] std::string new_webhook_secret();

/// A random id for a message. Use the same id for its retries.
[[nodiscard]] std::string new_webhook_id();

/// The headers for the message: its id, the time, and a signature for each of
/// the `secrets`, which spaces separate.
[[nodiscard]] std::vector<std::string> webhook_headers(std::string_view secrets,
                                                       std::string_view id,
                                                       unix_ms now,
                                                       std::string_view body);

} // namespace caucus::outbound
