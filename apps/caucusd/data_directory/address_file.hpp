// Records a running node's URL in its data directory, for `caucus admin`.
#pragma once

#include "support/expected.hpp"

#include <filesystem>
#include <string>

namespace caucus::node {

/// Writes `url` to `caucus.address`, and locks the file until the process exits
/// or crashes, so that readers can detect a stale file.
expected<void> leave_address(const std::filesystem::path& data,
                             const std::string& url);

/// Maps a wildcard listen address to loopback, for connecting locally.
[[nodiscard]] std::string reachable_host(const std::string& host);

/// Returns the URL of the node that is running with the data directory `data`.
[[nodiscard]] expected<std::string>
find_address(const std::filesystem::path& data);

} // namespace caucus::node
