// Keeps backups from filling the disk that holds the data directory.
#pragma once

#include <cstdint>
#include <filesystem>
#include <stdexcept>
#include <string>

namespace caucus::backups {

/// Thrown before a write that would use up the space that the chat needs.
struct no_space : std::runtime_error {
  no_space()
    : runtime_error(
      "it would fill the disk that holds the data directory. Enlarge that "
      "disk, or back up to another disk or a bucket") {}
};

/// Whether the backup destination `url`, which need not exist yet, is on the
/// file system of `data`.
[[nodiscard]] bool is_on_same_disk(const std::string& url,
                                   const std::filesystem::path& data);

} // namespace caucus::backups
