// Limits for retries of S3 requests, and for deleting old object versions.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// An S3 request that fails with a transient error is sent at most this often.
/// The lower limit applies until a request succeeds again, so that callers fail
/// quickly during an outage.
inline constexpr unsigned bucket_attempts_max = 8;
inline constexpr unsigned bucket_outage_attempts_max = 2;
/// The backoff doubles after each attempt. Up to half of it is random jitter.
inline constexpr std::chrono::milliseconds bucket_backoff_first{100};
inline constexpr std::chrono::milliseconds bucket_backoff_max{3200};
/// No attempt starts later than this after a request's first failure.
inline constexpr std::chrono::seconds bucket_retry_window{10};
/// The first attempt of a request that uploads at most `bucket_quick_bytes` is
/// retried if it stalls for this long, instead of `store_stall_max`.
inline constexpr std::chrono::seconds bucket_first_stall_max{8};
inline constexpr std::size_t bucket_quick_bytes = 1024 * 1024;

/// How often a node searches the file store for old versions of deleted
/// uploads, and how often while the bucket refuses to delete some.
inline constexpr std::chrono::hours version_sweep_interval{24};
inline constexpr std::chrono::hours version_sweep_refused_interval{1};
/// The retry delay after such a search has failed.
inline constexpr std::chrono::seconds version_sweep_retry{10};
/// After this many refusals, a search skips the newer objects in the same page
/// of the listing, because their locks expire even later.
inline constexpr std::size_t version_refusals_per_page = 4;
/// A poll by a purge counts as the start of a new purge after this much time
/// without one.
inline constexpr std::chrono::seconds purge_poll_gap{2};

} // namespace caucus::limits
