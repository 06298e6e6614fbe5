// How a node's limits grow with its machine (see `choose_sizing`).
#pragma once

#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// The scale factor multiplies the limits that suit a small machine. Each unit
/// of the factor needs two cores and this much memory.
inline constexpr std::uint64_t memory_bytes_per_scale = 512 * 1024 * 1024;
inline constexpr std::size_t machine_scale_max = 16;
/// For pushers and `files_reserve`, each unit also needs this many file
/// descriptors.
inline constexpr std::size_t files_per_scale = 4096;
/// The block cache grows by the memory beyond `full_caches_memory_bytes`,
/// divided by this number. The cache stays small because the kernel's page
/// cache holds the same blocks compressed, and nodes may share a machine.
inline constexpr std::size_t block_cache_divisor = 16;
/// RocksDB may keep one SST file open per this many bytes of memory.
inline constexpr std::uint64_t memory_bytes_per_store_file = 512 * 1024;

} // namespace caucus::limits
