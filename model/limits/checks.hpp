// Limits for moderation webhooks ("checks").
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Default and maximum webhook timeout. On timeout, the webhook's `on_failure`
/// action applies.
inline constexpr std::uint32_t check_timeout_ms_default = 2000;
inline constexpr std::uint32_t check_timeout_ms_max = 5000;
/// Maximum response size. Above this limit, the webhook's `on_failure` action
/// applies.
inline constexpr std::size_t check_answer_bytes_max = 128 * 1024;
/// Maximum size of a rejection reason. A longer reason is replaced with a
/// generic message.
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
/// Timeout for fetching the moderation webhooks from the control group. On
/// timeout, the node uses its cached list.
inline constexpr std::chrono::milliseconds check_lookup_time{500};

} // namespace caucus::limits
