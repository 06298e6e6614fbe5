// Limits for monitoring and filtering requests to external services.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Consecutive failures of an external service that cause a status warning.
inline constexpr unsigned failures_until_warning = 3;
/// Failing services that one actor tracks. Beyond: failures are only logged.
inline constexpr std::size_t failing_services_max = 32;
/// Bytes of a failure's cause. Beyond: it is truncated.
inline constexpr std::size_t failure_cause_bytes_max = 300;
/// A warning about pushes or moderation checks ends this long after the last
/// failure, because the node may never send another request to that service.
inline constexpr std::chrono::minutes failure_lifetime{15};
/// How often a node checks whether a warning still applies.
inline constexpr std::chrono::seconds failure_recheck{5};
/// How long `push.test` waits for push services. Beyond: `refused`.
inline constexpr std::chrono::seconds push_test_timeout{5};
/// How long a node caches the IP addresses of the host in `--client-url`.
inline constexpr std::chrono::minutes own_address_cache_time{1};

} // namespace caucus::limits
