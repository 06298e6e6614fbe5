// Tells whether a directory would be deleted with some node's data directory.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

namespace caucus::files {

/// Whether a node, running or not, keeps its database in `directory`.
[[nodiscard]] bool is_data_directory(const std::filesystem::path& directory);

/// Returns the data directory that is, or contains, the location `url`, which
/// need not exist. Follows symbolic links. A volume that is mounted inside a
/// data directory is not part of it, and neither is a bucket.
[[nodiscard]] std::optional<std::filesystem::path>
find_enclosing_data_directory(const std::string& url);

} // namespace caucus::files
