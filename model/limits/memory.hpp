// How a node divides the memory of its machine or container.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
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

/// A node accepts one connection for this much of its memory. Beyond: HTTP 503.
inline constexpr std::uint64_t memory_bytes_per_connection = 32 * 1024;

// -- the budget for bytes that are buffered for clients -----------------------

/// The budget's share of the memory.
inline constexpr std::uint64_t buffer_memory_percent = 25;
/// The quota of a user or IP prefix. The budget's size replaces the 1024.
/// Beyond: connections with unsent output get only `heads` and are not read,
/// large commands get `rate_limited`, and transfers use small pieces.
inline constexpr fair_share buffer_share{1024, 4};
/// The lower quota for starting a paged read, so that reads leave room for
/// messages. Beyond: the read waits for `page_room_wait_max`, and then gets
/// `rate_limited`. Our clients would reconnect after 3 s without a response.
inline constexpr fair_share page_buffer_share{1024, 8};
inline constexpr std::chrono::seconds page_room_wait_max{2};
/// The part of the budget that sockets may fill. Beyond: the node closes
/// connections of those who use the most.
inline constexpr std::size_t buffer_eviction_percent = 90;
/// Smaller buffers are part of a connection's fixed cost. So ordinary chat is
/// never throttled, and updates no counter that threads share.
inline constexpr std::size_t buffer_unit_bytes = 4096;
/// Traffic of a socket. Beyond: its buffers are measured again.
inline constexpr std::size_t unmeasured_input_bytes_max = 512;
inline constexpr std::size_t unmeasured_output_bytes_max = 16 * 1024;
/// How often the node checks connections that buffer bytes or wait for room.
inline constexpr std::chrono::milliseconds buffer_sweep_interval{100};
/// Sweeps during which the node does not read from a socket. Beyond: it drops
/// the connection if the client has closed it. A shorter pause must not lose
/// the input that came before the close.
inline constexpr std::uint8_t sweeps_before_close_poll = 5;

} // namespace caucus::limits
