// Limits for the file store: the directory or S3 bucket for uploaded files.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// An S3 request fails if it transfers no data for this long.
inline constexpr std::chrono::seconds store_stall_max{20};
/// The overall timeout for an S3 request.
inline constexpr std::chrono::minutes store_call_max{30};

/// The interval between file store health checks.
inline constexpr std::chrono::seconds store_check_interval{5};
/// The interval between file store health checks while the store is failing or
/// files are being migrated.
inline constexpr std::chrono::milliseconds store_check_retry{500};
/// How long a request waits for a file store's first health check before
/// failing.
inline constexpr std::chrono::seconds store_check_wait{3};
/// How long an operator's request waits for a file migration to start before
/// returning `timeout`.
inline constexpr std::chrono::seconds store_response_timeout{90};
/// The number of files that a migration to another file store lists at once,
/// and how long it runs between health checks.
inline constexpr std::size_t store_move_batch = 1000;
inline constexpr std::chrono::seconds store_move_slice{1};
/// How long an upload whose metadata was lost in a restore stays in the file
/// store, so that the operator can still recover from newer data.
inline constexpr std::chrono::days orphan_lifetime{7};
/// The retry delay after a failed scan for such uploads.
inline constexpr std::chrono::minutes orphan_scan_retry{10};
/// Maximum file stores: the current store plus those still being migrated.
/// Exceeding the limit returns `conflict`.
inline constexpr std::size_t stores_max = 4;
/// Maximum size of a file store's URL, access key id and secret. Longer values
/// are rejected.
inline constexpr std::size_t store_url_bytes_max = 1024;

/// A directory store copies and syncs large files in steps of this size, so
/// that slow progress does not look like a hang.
inline constexpr std::size_t directory_step_bytes = 4 * 1024 * 1024;

} // namespace caucus::limits
