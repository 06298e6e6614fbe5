// Verifies the SHA256SUMS file (`sha256sum` format) in a 1.0.0-rc.1 backup. It
// lists all files except RocksDB's SST files, which have their own checksums.
// These functions block.
#pragma once

#include "storage/files/file_store.hpp"

#include <filesystem>

namespace caucus::files {

/// Verifies every listed file. An error names the first corrupt or missing one.
result verify_checksums(const std::filesystem::path& copy);

/// Verifies only the database files. Succeeds if there is no SHA256SUMS.
result verify_database_checksums(const std::filesystem::path& copy);

} // namespace caucus::files
