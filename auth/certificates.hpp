// Reads the expiry time of X.509 certificates.
#pragma once

#include "model/time.hpp"

#include <string_view>
#include <vector>

namespace caucus::auth {

struct certificate_validity {
  unix_ms not_before_ms = 0;
  unix_ms not_after_ms = 0;
  /// Whether this is an intermediate CA in the first certificate's chain (RFC
  /// 8446 section 4.4.2). Peers ignore a root, and any unrelated certificate.
  bool is_intermediate = false;
};

/// Returns the validity of each readable certificate in `pem`, in file order.
[[nodiscard]] std::vector<certificate_validity>
read_validities(std::string_view pem);

} // namespace caucus::auth
