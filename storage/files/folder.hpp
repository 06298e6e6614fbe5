// Lists, syncs and copies the objects of a folder. These functions block.
#pragma once

#include "storage/files/file_store.hpp"

#include <filesystem>
#include <vector>

namespace caucus::files {

/// The name of the local store in a data folder, and of the files in a backup.
inline constexpr const char* local_folder = "files";
/// The subfolder of a store, for files that are still being written.
inline constexpr const char* drafts_folder = "unfinished";

/// Adds up to `limit` names, in any order. Skips files that are no objects.
result list_objects(const std::string& folder, std::size_t limit,
                    std::vector<std::string>& names);

/// Makes a file, or the names in a folder, durable. Throws std::system_error.
void sync_path(const std::filesystem::path& path);

/// Durably copies the objects that `to` lacks, as hard links if possible.
/// Creates `to`. Skips objects that are deleted in the meantime.
result copy_objects(const std::string& from, const std::string& to);

} // namespace caucus::files
