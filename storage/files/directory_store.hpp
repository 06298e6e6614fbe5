// Lists, syncs and copies the objects in a directory. These functions block.
#pragma once

#include "storage/files/file_store.hpp"

#include <filesystem>
#include <functional>
#include <vector>

namespace caucus::files {

/// The subdirectory for uploaded files in a data directory or a backup.
inline constexpr const char* local_directory = "files";
/// A file store's subdirectory for temporary files that are still being
/// written.
inline constexpr const char* unfinished_directory = "unfinished";

/// Appends up to `limit` object names, in any order. Ignores other files.
result list_objects(const std::string& directory, std::size_t limit,
                    std::vector<std::string>& names);

/// Calls fsync on a file or directory. Throws std::system_error.
void sync_path(const std::filesystem::path& path);

/// Selects objects by name. An empty filter selects all objects.
using object_filter = std::function<bool(const std::string&)>;

/// Durably copies the objects that `to` lacks, as hard links if possible.
/// Replaces a damaged object by an intact one. Creates `to`. Skips objects that
/// are deleted in the meantime.
result copy_objects(const std::string& from, const std::string& to,
                    const object_filter& is_wanted);

} // namespace caucus::files
