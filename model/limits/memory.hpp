// How a node divides the memory of its machine or container.
#pragma once

#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// With this much memory, caches and write buffers have their full size. With
/// less they shrink in proportion, down to `cache_percent_min`.
inline constexpr std::uint64_t full_caches_memory_bytes = 2ULL << 30;
inline constexpr std::size_t cache_percent_min = 10;
/// The full size of the block cache. Beyond: the least recently used blocks go.
inline constexpr std::size_t block_cache_mib = 64;
/// The full size of one of the store's six write buffers. Beyond: it is
/// flushed.
inline constexpr std::size_t write_buffer_bytes = 32 * 1024 * 1024;
/// The share of the memory for passwords that are hashed at the same time, if
/// each takes `hash_memory_kib_max`. One always runs. Beyond: logins wait.
inline constexpr std::uint64_t hash_memory_percent = 25;

} // namespace caucus::limits
