// Limits and rate-limit costs specific to caucus-redis. See model/limits/ for
// the others.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// How many rooms a user can create, and how many the user can be added to. The
/// two are counted separately, so that others cannot exhaust the user's own
/// quota. If exceeded: `too_large`.
inline constexpr std::size_t redis_rooms_max = 1000;
/// How many rooms one user can add another to. If exceeded: `too_large`.
inline constexpr std::size_t redis_rooms_of_one_max = 250;

/// Rate-limit costs. Each of these counts as one command towards
/// `user_commands_per_second`: `redis_rows_per_unit` rows (values that a script
/// reads or writes), or `redis_bytes_per_unit` bytes to and from Redis.
/// Notifying `redis_users_per_row` members counts as one row.
inline constexpr std::size_t redis_rows_per_unit = 8;
inline constexpr std::size_t redis_bytes_per_unit = 2048;
inline constexpr std::size_t redis_users_per_row = 25;

/// Queries pipelined to Redis in one write. The rest wait for the next batch.
inline constexpr std::size_t redis_batch_max = 128;
/// A slow query, which may take milliseconds, counts as this many queries
/// towards `redis_batch_max`.
inline constexpr std::size_t redis_heavy_weight = 32;
/// Queued commands per user. If exceeded: `too_many_in_flight`.
inline constexpr std::size_t redis_user_queries_max = 1024;

/// After this many bytes of pub/sub messages, a subscriber waits until the hub
/// has processed them. Redis buffers further messages.
inline constexpr std::size_t redis_published_bytes_max = 1024 * 1024;

/// How often a process checks that Redis still accepts writes.
inline constexpr std::chrono::seconds redis_probe_interval{1};

} // namespace caucus::limits
