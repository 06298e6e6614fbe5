// Limits for monitoring and filtering requests to external services.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Consecutive failures of an external service that cause a status warning.
inline constexpr unsigned failures_until_warning = 3;
/// Maximum failing services tracked per actor. Further failures are only
/// logged.
inline constexpr std::size_t failing_services_max = 32;
/// Failure descriptions are truncated to this size.
inline constexpr std::size_t failure_cause_bytes_max = 300;
/// A warning about a push service or moderation webhook expires this long after
/// the last failure, because the node may never call that service again.
inline constexpr std::chrono::minutes failure_lifetime{15};
/// How often a node checks whether a warning about a failing external service
/// still applies.
inline constexpr std::chrono::seconds failure_recheck{5};
/// How long `push.test` waits for push services before returning `refused`.
inline constexpr std::chrono::seconds push_test_timeout{5};
/// How long a node caches the IP addresses of the cluster's host names.
inline constexpr std::chrono::minutes own_address_cache_time{1};

/// Each HTTP client may keep at least this many connections open for reuse.
/// When the pool is full, the oldest idle connection is closed.
inline constexpr std::size_t outbound_pool_min = 16;

} // namespace caucus::limits
