// Limits of the audit log. docs/reference/limits.md lists them for operators.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// A file holds at most one day of records. It is deleted once all of them are
/// older than `audit_retention`.
inline constexpr std::chrono::days audit_retention{90};
inline constexpr std::chrono::days audit_file_time{1};

/// The default and the smallest `--audit-size`: the size of a node's audit log,
/// including its copies of other nodes' records.
inline constexpr std::uint64_t audit_bytes = std::uint64_t{4} << 30;
inline constexpr std::uint64_t audit_bytes_min = std::uint64_t{1} << 20;
/// A file that has reached this size, or 1/256 of `--audit-size`, is closed.
inline constexpr std::uint64_t audit_file_bytes = std::uint64_t{4} << 20;

/// The rate limit on access grants per member and node. A command counts once
/// more for each `audit_grant_bytes` of its record. Beyond it: `rate_limited`.
inline constexpr std::uint32_t audit_grants_per_minute = 600;
inline constexpr std::size_t audit_grant_bytes = 1024;
/// The rate limit for a caller whose records fill their quota. It is not zero,
/// so that the victim of a stolen token need not wait for the records to
/// expire.
inline constexpr std::uint32_t audit_grants_per_hour_over_quota = 20;

/// Records that wait for the disk. Routine records may use a quarter, and only
/// grants the last quarter. Beyond that, grants fail with `unavailable`, and
/// other records are lost.
inline constexpr std::size_t audit_queue_bytes = std::size_t{8} << 20;
/// How long a grant waits for the disk before it fails with `unavailable`.
inline constexpr std::chrono::seconds audit_grant_wait{5};
/// How long a login waits for the disk before it succeeds regardless.
inline constexpr std::chrono::seconds audit_login_wait{1};
/// With less free disk space than this, or than a quarter of `--min-free`, only
/// operators' records are stored. The database needs the rest to delete data.
inline constexpr std::uint64_t audit_free_bytes_min = std::uint64_t{64} << 20;
/// How long `caucus admin status` warns after a record was lost.
inline constexpr std::chrono::hours audit_loss_warning{24};

/// How often a node syncs the records that nobody waits for, and copies the
/// other nodes' new records.
inline constexpr std::chrono::seconds audit_copy_interval{2};
/// How long a request waits for the other nodes' records.
inline constexpr std::chrono::seconds audit_copy_wait{5};
/// One response to another node holds at most this many files or bytes.
inline constexpr std::size_t audit_listing_files = 1000;
inline constexpr std::size_t audit_chunk_bytes = std::size_t{256} << 10;

/// A page of `audit.list` ends after this many records or bytes, or once it has
/// searched `audit_search_bytes`.
inline constexpr std::size_t audit_page_records = 1000;
inline constexpr std::size_t audit_page_bytes = std::size_t{512} << 10;
inline constexpr std::uint64_t audit_search_bytes = std::uint64_t{32} << 20;
inline constexpr std::size_t audit_cursor_bytes = 128;

} // namespace caucus::limits
