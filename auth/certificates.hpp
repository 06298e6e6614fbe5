// Reads the expiry time of X.509 certificates.
#pragma once

#include "model/time.hpp"

#include <string_view>
#include <vector>

namespace caucus::auth {

struct certificate_validity {
  unix_ms not_before_ms = 0;
  unix_ms not_after_ms = 0;
  /// Whether this is the first certificate, or the issuer of the last one in
  /// its chain (RFC 8446 section 4.4.2). Peers ignore any others.
  bool is_in_chain = false;
};

/// Returns the validity of each readable certificate in `pem`, in file order.
[[nodiscard]] std::vector<certificate_validity>
read_validities(std::string_view pem);

} // namespace caucus::auth
