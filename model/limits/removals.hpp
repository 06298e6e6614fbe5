// Limits for account deletion. A "sweep" scans one shard for the data of
// deleted users.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Users must have logged in this recently to delete their own account.
/// Otherwise they receive `forbidden`.
inline constexpr std::chrono::minutes removal_login_age_max{2};
/// How long connections stay open after `account.remove`, so that the response
/// is delivered. Data deletion starts after the same delay.
inline constexpr std::chrono::milliseconds removal_grace{500};
/// Maximum deleted users handled in one scan of a shard. Further users wait for
/// the next scan.
inline constexpr std::size_t sweep_users_max = 100;
/// Maximum database rows read and Raft commands produced per step of an account
/// deletion scan.
inline constexpr std::size_t sweep_step_rows = 500;
inline constexpr std::size_t sweep_step_commands = 16;
/// Maximum bytes of messages that an account deletion scan reads at once. Every
/// `sweep_row_bytes` count as one more database row towards the limit per step
/// (`sweep_step_rows`).
inline constexpr std::size_t sweep_read_bytes = 256 * 1024;
inline constexpr std::size_t sweep_row_bytes = 1024;

} // namespace caucus::limits
