// Writes the rows of a snapshot directly as SST files, which bypasses the WAL,
// the flush and most compactions.
#pragma once

#include "storage/rocks/rocks_handles.hpp"

#include <span>
#include <string>
#include <string_view>

namespace caucus::storage {

/// Whether `chunk` is a valid `chunk_rows::rows`.
[[nodiscard]] bool is_valid_chunk(std::string_view chunk);

/// Adds the rows of valid `chunks` to the `data` column family, with `prefix`
/// before each key. The rows are durable after the next WAL sync. Existing
/// RocksDB snapshots may see them, so `prefix` must not be in use yet. Only one
/// thread at a time may call this function.
io_status bulk_load(const rocks_handles& handles, const std::string& prefix,
                    std::span<const std::string> chunks);

/// Deletes the temporary file of `bulk_load`, if it exists. Call this at
/// startup: the file contains message text, and may be a hard link to a live
/// SST file, which the next `bulk_load` would overwrite.
io_status delete_bulk_load_file(const rocks_handles& handles);

} // namespace caucus::storage
