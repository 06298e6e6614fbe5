// Verifies an open database in small steps, for the scrub. No function holds a
// snapshot or an iterator after it returns, and none aborts the process. All
// record corruption in `rocks_handles::corruption`.
#pragma once

#include "storage/rocks/log_store.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

struct table_file {
  std::uint64_t number = 0;
  std::string path{};
  std::uint64_t size = 0; // bytes
};

/// Returns the live SST files with a number above `after`, newest first.
[[nodiscard]] std::vector<table_file>
list_table_files(const rocks_handles& handles, std::uint64_t after);

/// Reads all blocks from the file, bypassing the block cache. Succeeds if a
/// compaction has replaced the file, because a compaction verifies its input.
io_status verify_table_file(const rocks_handles& handles,
                            const table_file& file);

/// Verifies CURRENT and the MANIFEST, which RocksDB reads only at startup.
io_status verify_manifest(const rocks_handles& handles);

/// Once the database is known to be corrupt, lets writes continue however many
/// files await compaction. A compaction that fails on a damaged block would
/// otherwise stall all writes, purges and the shutdown. Lasts until a restart.
void lift_write_stalls(const rocks_handles& handles);

enum class shard_part : std::uint8_t { log, tables };

/// Verifies the checksums of about limits::scrub_step_bytes of rows from the
/// key `next` on, or from the start if it is empty. Advances `next`, and clears
/// it after the last row or an error.
io_status verify_rows(const rocks_handles& handles, shard_id shard,
                      shard_part part, std::string& next);

/// Returns a table's row as this binary encodes it, or nullopt if it is
/// corrupt. The stored bytes can differ between equal replicas, because each
/// release also writes the default values of its new fields.
[[nodiscard]] std::optional<std::string> reencode_row(std::string_view key,
                                                      std::string_view value);

} // namespace caucus::storage
