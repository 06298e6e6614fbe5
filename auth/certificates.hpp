// Reads the expiry time of X.509 certificates.
#pragma once

#include "model/time.hpp"

#include <optional>
#include <string_view>

namespace caucus::auth {

/// Returns the earliest expiry time of the certificates in `pem`, which may be
/// a chain. Empty if `pem` contains no readable certificate.
[[nodiscard]] std::optional<unix_ms> find_earliest_expiry(std::string_view pem);

} // namespace caucus::auth
