// Limits for the input of `caucus import`.
#pragma once

#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum size of a file in an archive, or a line in an export. Larger input
/// cannot be read.
inline constexpr std::size_t export_file_bytes_max = 256 * 1024 * 1024;
/// Maximum size of a message in an export. Larger messages are skipped and
/// counted.
inline constexpr std::size_t export_message_bytes_max = 1024 * 1024;

/// Zip bomb protection: the import does not start if the uncompressed size
/// exceeds this multiple of the archive size, plus `archive_extra_bytes_max`.
inline constexpr std::uint64_t archive_expansion_max = 200;
inline constexpr std::uint64_t archive_extra_bytes_max = 16 * 1024 * 1024;

/// Maximum lines per list in the import summary. Further items are only
/// counted.
inline constexpr std::size_t summary_lines_max = 1000;

} // namespace caucus::limits
