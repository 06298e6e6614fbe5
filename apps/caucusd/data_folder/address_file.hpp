// Writes the address of a running node to its data folder, where the operator's
// commands find it.
#pragma once

#include "support/expected.hpp"

#include <filesystem>
#include <string>

namespace caucus::node {

/// Writes `url` into `caucus.address` and locks that file until the process
/// ends, even by a crash. So nobody takes the address of a dead node for a
/// valid one. Returns a one-line message if it fails.
[[nodiscard]] std::string leave_address(const std::filesystem::path& data,
                                        const std::string& url);

/// The host by which this machine reaches a node that listens on `host`:
/// loopback if the node listens on all addresses.
[[nodiscard]] std::string reachable_host(const std::string& host);

/// Finds the URL of the node that is running with the folder `data`.
[[nodiscard]] expected<std::string>
find_address(const std::filesystem::path& data);

} // namespace caucus::node
