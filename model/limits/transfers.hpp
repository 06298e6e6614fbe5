// Limits of uploads and downloads.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

/// How long the signed address of a file is valid at most. Beyond: 403.
inline constexpr auto file_address_lifetime = 1h;

/// Uploads and downloads of a node that are under way, and further slots for
/// each site's first few. Beyond: 503.
inline constexpr fair_share transfer_share{768, 4};
inline constexpr std::size_t reserved_transfers = 512;
/// Bytes of a file that one request has in memory. It takes the next piece only
/// when this one is written. An upload may exceed it by one read.
inline constexpr std::size_t upload_piece_bytes = 192 * 1024;
inline constexpr std::size_t download_piece_bytes = 512 * 1024;
/// Replaces both sizes while the client's IP prefix exceeds its buffer quota.
inline constexpr std::size_t throttled_piece_bytes = 32 * 1024;
/// Unsent bytes of a response that the kernel holds. Beyond: the write waits.
inline constexpr int transfer_unsent_bytes_max = 128 * 1024;
/// After this time the next bytes end an upload's piece, however small it is.
/// So a slow client loses little with its connection.
inline constexpr auto upload_piece_time = 1s;
/// How long a request waits for the file store. Beyond: the socket is closed.
/// The node goes on storing the file.
inline constexpr auto transfer_wait_max = 10min;

/// Threads that write pieces, put files into the store, and read from it.
/// Beyond: callers take turns.
inline constexpr std::size_t part_writers_max = 2;
inline constexpr std::size_t store_puts_max = 4;
inline constexpr std::size_t store_reads_max = 8;
/// Pieces on their way to one other node, which Raft messages may wait behind.
/// Beyond: users take turns.
inline constexpr std::size_t forwarded_pieces_max = 2;
/// Jobs that wait for one of these. Beyond: 503 for the caller with the most.
inline constexpr std::size_t transfer_jobs_max = 1024;

/// Unfinished uploads on a node's disk, and the share of one user. Beyond: the
/// user's oldest idle part is deleted, or else 503.
inline constexpr fair_share part_share{4096, 63};
/// A part that gets no bytes for this long is deleted, and its upload begins
/// again at offset 0.
inline constexpr auto part_idle_max = 24h;
/// How often a node asks whether the uploads of its parts still exist.
inline constexpr auto part_check_interval = 10s;

} // namespace caucus::limits
