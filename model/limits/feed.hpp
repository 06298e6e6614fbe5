// Limits for the event feed and webhooks.
#pragma once

#include "model/limits/fair_share.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Default and maximum number of events per page of the event feed.
inline constexpr std::size_t feed_page_default = 100;
inline constexpr std::size_t feed_page_max = 500;
/// Maximum size of one page of the event feed. A single larger event is still
/// returned.
inline constexpr std::size_t feed_page_bytes_max = 256 * 1024;
/// Maximum events that a node scans for one page of the event feed, including
/// events that a filter skips. If the page turns out empty, the server
/// continues with the next page.
inline constexpr std::size_t feed_rows_max = 2000;
/// How long the server scans the event feed for matching events before it
/// returns an empty page.
inline constexpr std::chrono::seconds feed_search_time{3};
/// Maximum concurrent long-polling feed requests: 500 per node, of which one
/// API key may use a fifth. Webhooks are not counted. Exceeding the limit
/// returns `unavailable`.
inline constexpr fair_share feed_readers{500, 4};
/// All long polls can return a full page at once. With little memory,
/// `feed_readers` therefore shrinks like the caches, down to this percentage.
inline constexpr std::size_t feed_readers_percent_min = 25;
/// Maximum feed pages that a node assembles at once for API clients, which
/// bounds the memory for partial results. Further reads wait in order.
inline constexpr std::size_t feed_reads_max = 16;
/// Minimum interval between wake-ups of a long-polling feed request.
inline constexpr std::chrono::milliseconds feed_pause{100};
/// The retry interval for feed reads while part of the cluster is unreachable.
inline constexpr std::chrono::seconds feed_retry{1};
/// Default and maximum retention period of feed events.
inline constexpr int feed_days_default = 7;
inline constexpr int feed_days_max = 365;
/// How often each shard deletes expired events.
inline constexpr std::chrono::hours feed_trim_interval{1};
/// The retry delay after a failure to delete expired events.
inline constexpr std::chrono::seconds feed_trim_retry{2};

// -- webhooks -----------------------------------------------------------------

/// Maximum webhooks per cluster. Their combined size must also fit in
/// `setting_value_bytes_max`. Exceeding the limit returns `too_large`.
inline constexpr std::size_t webhooks_max = 20;
inline constexpr std::size_t webhook_name_bytes_max = 40;
inline constexpr std::size_t webhook_url_bytes_max = 1024;
inline constexpr std::size_t webhook_conversations_max = 100;
/// Maximum queued webhook management requests. Exceeding the limit returns
/// `unavailable`.
inline constexpr std::size_t webhook_calls_max = 64;
/// Maximum events per webhook request.
inline constexpr std::size_t webhook_events_max = 100;
/// Maximum size of a webhook request. It is below the default body limits of
/// common servers; the lowest is 100 kB, in Express. Remaining events go into
/// the next request, and a single oversized event is truncated.
inline constexpr std::size_t webhook_bytes_max = 64 * 1024;
/// How long requests to a webhook are kept smaller after it responds with HTTP
/// 413.
inline constexpr std::chrono::hours webhook_shrink_time{1};
/// Webhook delivery long-polls the feed for up to `webhook_wait`, and then
/// pauses for `webhook_poll`. The reported lag is updated after each poll.
inline constexpr std::chrono::duration<std::uint32_t> webhook_wait{5};
inline constexpr std::chrono::seconds webhook_poll{1};
/// The back-off range after a failed webhook request.
inline constexpr std::chrono::seconds webhook_retry_min{1};
inline constexpr std::chrono::minutes webhook_retry_max{10};
/// How often a webhook's feed cursor is saved while no event matches its
/// filter.
inline constexpr std::chrono::hours webhook_save_interval{1};

} // namespace caucus::limits
