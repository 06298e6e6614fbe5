// Reads the expiry time of X.509 certificates.
#pragma once

#include "model/time.hpp"

#include <optional>
#include <string_view>

namespace caucus::auth {

struct certificate_validity {
  unix_ms not_before_ms = 0;
  unix_ms not_after_ms = 0;
};

/// Returns the validity of the certificate in `pem` that expires first. `pem`
/// may be a chain. Empty if it contains no readable certificate.
[[nodiscard]] std::optional<certificate_validity>
find_earliest_expiry(std::string_view pem);

} // namespace caucus::auth
