// How a node's limits grow with its machine
// (apps/caucusd/resources/sizing.cpp).
#pragma once

#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// The scale factor multiplies the limits that suit a small machine. Each step
/// needs two cores and this much memory.
inline constexpr std::uint64_t memory_bytes_per_scale = 512 * 1024 * 1024;
inline constexpr std::size_t machine_scale_max = 16;
/// For push requests and `files_reserve`, each step also needs this many file
/// descriptors.
inline constexpr std::size_t files_per_scale = 4096;
/// The block cache grows by this fraction of the memory beyond
/// `full_caches_memory_bytes`. The fraction is small because the kernel's page
/// cache holds the same blocks compressed, and nodes may share a machine.
inline constexpr std::size_t block_cache_divisor = 16;
/// RocksDB may keep one SST file open per this many bytes of memory.
inline constexpr std::uint64_t memory_bytes_per_store_file = 512 * 1024;

} // namespace caucus::limits
