// How a node divides the memory of its machine or container.
#pragma once

#include "model/limits/back_ends.hpp"
#include "model/limits/fair_share.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// With this much memory, caches and write buffers have their nominal size.
/// With less they shrink in proportion, down to `cache_percent_min`. With more,
/// only the caches grow (machine.hpp).
inline constexpr std::uint64_t full_caches_memory_bytes = 2ULL << 30;
inline constexpr std::size_t cache_percent_min = 10;
/// The nominal size of RocksDB's LRU block cache.
inline constexpr std::size_t block_cache_mib = 64;
/// The maximum size of each of RocksDB's six write buffers (memtables).
inline constexpr std::size_t write_buffer_bytes = 32 * 1024 * 1024;
/// The percentage of memory for concurrent password hashing, assuming
/// `hash_memory_kib_max` per hash. At least one hash can always run. Further
/// logins are queued.
inline constexpr std::uint64_t hash_memory_percent = 25;

/// Password hashing uses half of the cores, if the memory allows that.
[[nodiscard]] constexpr std::size_t hash_threads(std::size_t cores,
                                                 std::uint64_t memory_bytes) {
  const auto kib = memory_bytes / 1024 * hash_memory_percent / 100;
  return std::max<std::size_t>(
    1, std::min<std::size_t>(cores / 2, kib / hash_memory_kib_max));
}

/// What a connection can hold outside the budget for client buffers. An idle
/// WebSocket measures 9 KiB, and small buffers (`buffer_unit_bytes`) add to it.
inline constexpr std::size_t connection_fixed_bytes = 16 * 1024;
/// The same for OpenSSL's state, which measures 19 KiB when idle. Whatever
/// OpenSSL allocates beyond this counts as a client buffer.
inline constexpr std::size_t tls_fixed_bytes = 24 * 1024;
/// A TLS handshake that occupies more memory fails at once.
inline constexpr std::size_t tls_handshake_bytes_max = 256 * 1024;

/// A node accepts one connection per this many bytes of memory, so that their
/// fixed costs fill at most half of it. Further connections are rejected.
[[nodiscard]] constexpr std::uint64_t
memory_bytes_per_connection(bool has_tls) {
  return 2 * (connection_fixed_bytes + (has_tls ? tls_fixed_bytes : 0));
}

/// The size of the hash table that finds the I/O threads with receivers for an
/// event. After a collision, a thread receives an event and discards it.
inline constexpr std::size_t relay_filter_slots = 64 * 1024;

// -- the memory for traffic between nodes -------------------------------------

/// The send queues of all cluster links share this fraction of the memory, but
/// at least `link_bytes_hard`. Once half of it is used, each link's window is
/// `link_credit_bytes_min`. Once all is used, links that hold more than an
/// equal share are reset.
inline constexpr std::uint64_t link_memory_divisor = 8;
/// Query results that wait for a slower node's result share this fraction of
/// the memory, by encoded size. Further results of `buffer_unit_bytes` or more
/// are replaced with `unavailable`.
inline constexpr std::uint64_t partial_result_memory_divisor = 16;

// -- the row cache ------------------------------------------------------------

/// The size of the cache for profiles, conversations and memberships, which
/// scales like the other caches. The least recently used rows are evicted.
inline constexpr std::size_t row_cache_bytes = 32 * 1024 * 1024;
/// A larger row or list of rows is read from RocksDB each time.
inline constexpr std::size_t row_cache_entry_bytes_max = 16 * 1024;

// -- the memory budget for client buffers -------------------------------------

/// The memory budget for client connections' buffers, as a percentage of total
/// memory.
inline constexpr std::uint64_t buffer_memory_percent = 25;
/// The share of client buffer memory that one user or IP prefix may use. 1024
/// is a placeholder for the total, which is known only at run time. Over quota,
/// the node stops reading from connections with unsent output, and sends them
/// each conversation's latest seq instead of messages. Large commands then
/// return `rate_limited`, and file transfers use small chunks.
inline constexpr fair_share buffer_share{1024, 4};
/// A stricter per-caller buffer quota for starting a paginated read, which
/// keeps buffer space free for messages. Over quota, the read waits up to
/// `page_memory_wait_max` and then returns `rate_limited`. The wait is short
/// because the SDKs reconnect after 3 s without a response.
inline constexpr fair_share page_buffer_share{1024, 8};
inline constexpr std::chrono::seconds page_memory_wait_max{2};
/// When socket buffers exceed this percentage of their memory budget, the node
/// closes the connections of the largest consumers.
inline constexpr std::size_t buffer_eviction_percent = 90;
/// Buffers below this size count as a connection's fixed overhead, not against
/// the buffer memory budget. Ordinary chat traffic is therefore never
/// throttled, and updates no cross-thread counters.
inline constexpr std::size_t buffer_unit_bytes = 4096;
/// A socket's buffer usage is remeasured after this much traffic.
inline constexpr std::size_t unmeasured_input_bytes_max = 512;
inline constexpr std::size_t unmeasured_output_bytes_max = 16 * 1024;
/// How often the node checks connections that hold or await buffer space.
inline constexpr std::chrono::milliseconds buffer_sweep_interval{100};
/// Once reading from a socket has been paused for this many
/// `buffer_sweep_interval` periods, the node drops the socket if the client has
/// closed it. The delay keeps a brief pause from losing input that was sent
/// before the close.
inline constexpr std::uint8_t sweeps_before_close_poll = 5;

} // namespace caucus::limits
