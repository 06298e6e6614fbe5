// Limits for API keys and backend commands.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

/// Maximum API keys per cluster. Exceeding the limit returns `too_large`.
inline constexpr std::size_t keys_max = 100;
/// Maximum expiry time of an API key. Exceeding the limit returns
/// `bad_request`. Connections that use a non-expiring key are also closed after
/// this time.
inline constexpr std::chrono::days key_life_max{3650};
/// Maximum records of changes that API keys made to one account (`key_grant`).
/// Exceeding the limit returns `too_large`.
inline constexpr std::size_t key_grants_max = 64;
/// The server records which API keys have issued tokens for a user. One record
/// covers all tokens that a key issues within this period, which avoids a Raft
/// write per token.
inline constexpr std::chrono::days token_grant_time{7};
/// Maximum users scanned per response when listing deleted accounts, or those
/// that an API key has changed. The response then ends with a `next` cursor.
inline constexpr std::size_t scanned_users_max = 2000;
/// Maximum invite links, and maximum incoming webhooks, scanned to count those
/// of an API key. The counts are then marked as incomplete.
inline constexpr std::size_t key_trace_links_max = 20'000;
/// Maximum size of `origin`, the label that records which system, such as an
/// import, created an account. Exceeding the limit returns `bad_request`.
inline constexpr std::size_t origin_bytes_max = 64;

/// Maximum Argon2 cost parameters for a password hash passed to `user.put`:
/// about four times the server's own cost. Exceeding the limit returns
/// `bad_request`.
inline constexpr unsigned hash_memory_kib_max = 128 * 1024;
inline constexpr unsigned hash_passes_max = 4;
inline constexpr unsigned hash_lanes_max = 16;
/// Maximum size of a password hash passed to `user.put`. Exceeding the limit
/// returns `bad_request`.
inline constexpr std::size_t hash_bytes_max = 127;

/// Maximum long-polling time for `event.list`, and for `sync` over HTTP.
inline constexpr std::chrono::seconds http_wait_max{30};

/// Maximum size of the custom `data` of a user or conversation. Exceeding the
/// limit returns `too_large`.
inline constexpr std::size_t data_bytes_max = 4 * 1024;
/// Maximum messages per `msg.import`. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t import_messages_max = 64;
/// The latest allowed timestamp of an imported message, in Unix milliseconds
/// (the year 2109). Exceeding the limit returns `bad_request`.
inline constexpr std::uint64_t import_time_max = std::uint64_t{1} << 42;

/// Maximum size of an event feed or `sync` cursor. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t cursor_bytes_max = 2048;
/// Maximum event types in an `event.list` filter. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t event_types_max = 32;

/// Maximum total response size for one `POST /api/v1/commands`. Above this
/// limit, further long responses are replaced with `too_large`. Short responses
/// are always returned, because they may acknowledge a write.
inline constexpr std::size_t responses_bytes_max = 4 * 1024 * 1024;
inline constexpr std::size_t short_response_bytes_max = 16 * 1024;

// -- incoming webhooks --------------------------------------------------------

/// Maximum incoming webhooks per group. Exceeding the limit returns
/// `too_large`. The state machine reads this value, so changing it requires a
/// new cluster version (see `changed_limit`).
inline constexpr std::size_t hooks_per_group_max = 20;
/// Rate limit and burst size per incoming webhook, on each node. Exceeding the
/// limit returns HTTP 429.
inline constexpr std::uint32_t hook_posts_per_minute = 60;
/// Maximum chat messages that one incoming webhook post is split into. Any
/// remaining text is replaced with one more message, which says that the post
/// was truncated.
inline constexpr std::size_t hook_messages_max = 8;
/// Maximum JSON nesting depth of an incoming webhook's payload, because
/// converting it to a message takes one pass per level. Exceeding the limit
/// returns HTTP 400.
inline constexpr std::size_t hook_json_depth_max = 16;
/// Converting this many bytes of an incoming webhook's payload to messages
/// costs the webhook's creator one rate-limit unit.
inline constexpr std::size_t hook_bytes_per_unit = 256;
/// Maximum incoming webhook posts queued for conversion to messages. Above this
/// limit, the webhook creator with the most queued posts receives HTTP 503.
inline constexpr std::size_t hook_posts_waiting_max = 256;
/// How often a node stores the latest error of an incoming webhook. Further
/// errors are only logged.
inline constexpr std::uint32_t hook_rejections_per_minute = 6;

} // namespace caucus::limits
