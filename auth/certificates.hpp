// Reads when X.509 certificates expire.
#pragma once

#include "model/time.hpp"

#include <optional>
#include <string_view>

namespace caucus::auth {

/// The earliest expiry of all certificates in a PEM text, such as a chain.
/// Empty if the text has no certificate that can be read.
[[nodiscard]] std::optional<unix_ms> find_earliest_expiry(std::string_view pem);

} // namespace caucus::auth
