// Finds the node that is installed on this machine.
#pragma once

#include <string>

namespace caucus::cli {

/// Returns CAUCUS_DATA, or else `data` from the configuration file
/// (CAUCUS_CONFIG or /etc/caucus/caucus.conf). Empty if neither is set, or the
/// file is unreadable.
[[nodiscard]] std::string find_local_data_folder();

} // namespace caucus::cli
