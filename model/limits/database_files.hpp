// Limits of the check for deleted database files.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// How often a node checks that its database files exist. Each further
/// `database_files_per_poll` files add one such interval.
inline constexpr std::chrono::seconds database_file_poll{1};
inline constexpr std::size_t database_files_per_poll = 2000;
/// A deleted SST file is written again in pieces of this size.
inline constexpr std::size_t database_file_copy_bytes = 1 << 20;

} // namespace caucus::limits
