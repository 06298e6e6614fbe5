// Limits for verifying uploaded files as they are read.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Each block of a large upload has a checksum. If either size changes, stored
/// checksums stop matching, and are recomputed from the whole file.
inline constexpr std::size_t checksum_block_bytes = 64 * 1024;
inline constexpr std::size_t block_checksum_bytes = 8;
/// An upload of at most this size has no block checksums. Each read of it
/// verifies all of it.
inline constexpr std::size_t small_upload_bytes = 256 * 1024;
/// The verification of a whole file reads this much at a time.
inline constexpr std::size_t verify_step_bytes = 16 * checksum_block_bytes;
/// A node caches this many bytes of block checksums, which cover 32 GiB of
/// uploads, for at most this many files. The least recently used are evicted.
inline constexpr std::size_t checksum_cache_bytes = 4 * 1024 * 1024;
inline constexpr std::size_t checksum_cache_files = 1024;

/// Downloads of a damaged upload fail without any I/O for this long, plus one
/// second for each `damage_recheck_bytes_per_second` of its size. The next one
/// verifies the file again, because the operator may have replaced it.
inline constexpr std::chrono::seconds damage_recheck_pause{2};
inline constexpr std::size_t damage_recheck_bytes_per_second = 16 * 1024 * 1024;
/// A node remembers this many damaged uploads. A further one replaces another.
inline constexpr std::size_t damaged_uploads_max = 1000;

} // namespace caucus::limits
