// Limits for moderation webhooks ("checks").
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Default and maximum timeout of a moderation webhook. On timeout, the
/// webhook's `on_failure` action applies.
inline constexpr std::uint32_t check_timeout_ms_default = 2000;
inline constexpr std::uint32_t check_timeout_ms_max = 5000;
/// Maximum size of a moderation webhook's response. Above this limit, the
/// webhook's `on_failure` action applies.
inline constexpr std::size_t check_response_bytes_max = 128 * 1024;
/// Maximum size of the reason that a moderation webhook gives for a rejection.
/// A longer reason is replaced with a generic message.
inline constexpr std::size_t check_reason_bytes_max = 1024;
/// Maximum messages moderated concurrently per sender and conversation. Further
/// messages are queued.
inline constexpr std::size_t check_window = 8;
/// Maximum time that a message is queued for moderation. Exceeding the limit
/// returns `rate_limited`.
inline constexpr std::chrono::seconds check_wait_max{8};
/// Concurrent requests per node and moderation webhook; at most 29 per sender.
/// Further messages fail with `unavailable`, so a flood cannot bypass
/// moderation.
inline constexpr fair_share check_requests{256, 8};
/// Timeout for fetching the list of moderation webhooks from the Raft group for
/// cluster metadata. On timeout, the node uses its cached list.
inline constexpr std::chrono::milliseconds check_lookup_time{500};

} // namespace caucus::limits
