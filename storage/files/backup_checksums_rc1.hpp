// The file SHA256SUMS in a backup of 1.0.0-rc.1, in the format of `sha256sum`.
// It lists all files but RocksDB's tables, which have checksums of their own.
// These functions block.
#pragma once

#include "storage/files/file_store.hpp"

#include <filesystem>

namespace caucus::files {

/// Reads every listed file. The problem names the first damaged or missing one.
result verify_checksums(const std::filesystem::path& copy);

/// The same for the database alone. Accepts a copy without SHA256SUMS.
result verify_database_checksums(const std::filesystem::path& copy);

} // namespace caucus::files
