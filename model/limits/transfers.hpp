// Limits for uploads and downloads.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Maximum lifetime of a signed download URL. Expired URLs return HTTP 403.
inline constexpr auto file_address_lifetime = 1h;

/// Concurrent uploads and downloads per node, plus extra slots reserved for
/// each IP prefix's first few transfers. Exceeding the limit returns HTTP 503.
inline constexpr fair_share transfer_share{768, 4};
inline constexpr std::size_t reserved_transfers = 512;
/// Chunk sizes. A transfer holds one chunk in memory, and reads the next only
/// after writing it. An upload may exceed the size by one socket read.
inline constexpr std::size_t upload_piece_bytes = 192 * 1024;
inline constexpr std::size_t download_piece_bytes = 512 * 1024;
/// The chunk size for uploads and downloads while the client's IP prefix
/// exceeds its buffer quota.
inline constexpr std::size_t throttled_piece_bytes = 32 * 1024;
/// Maximum unsent response bytes in the kernel's socket buffer. Further writes
/// wait.
inline constexpr int transfer_unsent_bytes_max = 128 * 1024;
/// A partly filled upload chunk of this age is flushed as soon as more data
/// arrives. A slow client therefore loses little if its connection drops.
inline constexpr auto upload_piece_time = 1s;
/// How long a request waits for the file store before the socket is closed. The
/// node still finishes storing the file.
inline constexpr auto transfer_wait_max = 10min;

/// Thread counts for writing upload chunks, writing to the file store, and
/// reading from it. Waiting callers are served round-robin.
inline constexpr std::size_t part_writers_max = 2;
inline constexpr std::size_t store_puts_max = 4;
inline constexpr std::size_t store_reads_max = 8;
/// Maximum upload chunks in flight to one peer, because they can delay Raft
/// messages. Waiting users are served round-robin.
inline constexpr std::size_t forwarded_pieces_max = 2;
/// Maximum jobs in each file transfer queue. Above this limit, the caller with
/// the most queued jobs receives HTTP 503.
inline constexpr std::size_t transfer_jobs_max = 1024;

/// Maximum partial uploads on a node's disk, with a per-user quota. At the
/// limit, the user's oldest idle upload is deleted. If there is none, the
/// request returns HTTP 503.
inline constexpr fair_share part_share{4096, 63};
/// A partial upload that receives no data for this long is deleted, and must
/// restart at offset 0.
inline constexpr auto part_idle_max = 24h;
/// How often a node looks for partial uploads on its disk whose file has since
/// been deleted.
inline constexpr auto part_check_interval = 10s;

} // namespace caucus::limits
