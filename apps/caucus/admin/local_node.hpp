// Finds the node that is installed on this machine.
#pragma once

#include "support/outbound_proxy.hpp"

#include <string>

namespace caucus::cli {

/// Returns CAUCUS_DATA, or else `data` from the configuration file
/// (CAUCUS_CONFIG or /etc/caucus/caucus.conf). Empty if neither is set, or the
/// file is unreadable.
[[nodiscard]] std::string find_local_data_directory();

/// Reads `outbound-proxy` and `no-proxy` in the same way.
[[nodiscard]] outbound_proxy find_local_proxy();

} // namespace caucus::cli
