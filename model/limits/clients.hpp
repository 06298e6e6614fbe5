// Limits per connection, user and IP address.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- limits per connection ----------------------------------------------------

/// Maximum size of a client's WebSocket message. Above this limit, the
/// connection is closed with code 1009.
inline constexpr std::size_t frame_bytes_max = 64 * 1024;
/// Maximum commands batched in one WebSocket message. Each further command
/// returns `bad_request`.
inline constexpr std::size_t frame_commands_max = 64;
/// Maximum JSON nesting depth and field count of a command. Exceeding the limit
/// returns `bad_request`.
inline constexpr std::size_t json_depth_max = 32;
inline constexpr std::size_t json_fields_max = 32;
/// Maximum size of a socket's write queue. Above this limit, messages are
/// replaced with a `heads` event, which holds only each conversation's latest
/// sequence number.
inline constinit std::size_t write_queue_bytes_max = 256 * 1024;
/// Extra write queue space for `conv.added` and `conv.removed` events. When it
/// is full, these events are also replaced with a `heads` event, which holds
/// only each conversation's latest sequence number.
inline constexpr std::size_t write_queue_membership_bytes = 64 * 1024;
/// Maximum number and total size of the events and responses that are coalesced
/// into one outgoing WebSocket message.
inline constinit std::size_t coalesce_frames_max = 64;
inline constexpr std::size_t coalesce_bytes_max = 64 * 1024;
/// Maximum receipt, typing and presence updates held for a slow client. Further
/// updates are dropped.
inline constexpr std::size_t write_queue_latest_max = 256;
/// When the write queue, including responses, reaches this size, the node stops
/// reading from the client until half of the queue has drained.
inline constexpr std::size_t write_queue_pause_bytes = 512 * 1024;
/// Maximum conversations in the pending `heads` event, which lists where a slow
/// client has missed messages. Above this limit, the connection is closed as
/// `stalled`.
inline constexpr std::size_t write_queue_heads_max = 1000;
/// Maximum in-flight commands, and in-flight paginated reads. Exceeding either
/// returns `too_many_in_flight`. The second limit, `write_queue_pause_bytes`
/// and the page size together bound the memory used by a client that never
/// reads.
inline constexpr std::size_t in_flight_max = 256;
inline constexpr std::size_t pages_in_flight_max = 4;
/// Maximum commands queued while the connection's `hello` command is being
/// authenticated. Exceeding the limit returns `too_many_in_flight`.
inline constexpr std::size_t commands_behind_hello_max = 64;
/// Maximum commands before authentication completes, when no per-user rate
/// limit applies yet. Above this limit, the connection is closed as `abusive`.
inline constexpr std::uint32_t anonymous_commands_max = 128;
/// The per-connection command rate limit, as a token bucket. Exceeding the
/// limit returns `rate_limited`.
inline constexpr double commands_per_second = 2000;
inline constexpr double commands_burst = 4000;
/// Maximum WebSocket messages that are neither JSON nor CBOR. Above this limit,
/// the connection is closed as `abusive`.
inline constexpr std::uint32_t bad_frames_max = 20;
/// Maximum header lines per HTTP request. Exceeding the limit returns HTTP 431.
inline constexpr std::size_t http_header_lines_max = 100;
/// Maximum size of one chunk's extensions in a chunked HTTP body. Exceeding the
/// limit returns HTTP 400.
inline constexpr std::size_t chunk_extension_bytes_max = 256;
/// A client socket is closed if its TLS handshake takes longer than this.
inline constexpr auto tls_handshake_timeout = 10s;
/// A connection that does not authenticate with `hello` within this time is
/// closed as `hello_timeout`.
inline constexpr auto hello_timeout = 10s;
/// Maximum interval between pings. Two missed pongs close the connection.
inline constexpr auto ping_interval = 25s;
/// A connection is closed if the client reads nothing for this long.
inline constexpr auto stalled_reader_timeout = 60s;
/// How long to wait for the client's WebSocket close frame before dropping the
/// socket.
inline constexpr auto close_timeout = 5s;
/// A command that takes longer returns `timeout`, and the client may retry it.
inline constexpr auto command_timeout = 15s;
/// If the process was frozen for longer than this, it discards all client input
/// from that period, and the clients reconnect.
inline constexpr auto hang_time_max = 30s;
/// After a shorter freeze of over `stall_time_max`, commands wait for
/// `stall_hold_time`, and are discarded if their client has disconnected. The
/// SDKs give up on a node after 5 s at the earliest.
inline constexpr auto stall_time_max = 4s;
inline constexpr auto stall_hold_time = 500ms;
/// How long the node retries a command internally before returning
/// `unavailable`, and the range of the retry delay.
inline constexpr auto command_retry_time = 10s;
inline constexpr auto command_retry_min = 50ms;
inline constexpr auto command_retry_max = 500ms;
/// The fixed response time for `conv_not_found`, so that a non-member cannot
/// infer from timing whether a conversation exists. Must exceed the duration of
/// the membership check.
inline constexpr auto not_found_time = 100ms;
/// When the server asks clients to catch up on missed events (`resync`), they
/// spread their `sync` requests over this period. An I/O thread with many
/// clients extends the period to stay within `resync_per_second`.
inline constexpr auto resync_spread = 2s;
inline constexpr std::int64_t resync_per_second = 5000;
/// When a node stops or fails, its clients spread their reconnects. The period
/// grows by `reconnect_step` for each `reconnects_per_step` clients of one I/O
/// thread, which is about the rate at which a core can accept them.
/// The period is at most `command_timeout`.
inline constexpr auto reconnect_step = 100ms;
inline constexpr std::size_t reconnects_per_step = 50;

// -- limits per user and IP address (configured values: `client_limits`) ------

/// The per-user rate limit on each node, in units per second. One unit is the
/// work of sending one small message (`quota_cost`). Exceeding the limit
/// returns `rate_limited`.
inline constexpr std::uint32_t user_commands_per_second = 4000;
/// The daily (UTC) write quota per user. Exceeding the limit returns
/// `quota_exceeded`.
inline constexpr std::uint64_t user_bytes_per_day = 2ULL << 30;
/// Maximum connections and concurrent HTTP commands per user on each node. More
/// are rejected as `crowded`.
inline constexpr std::uint32_t connections_per_user = 100;
/// Limits per IPv4 address or IPv6 /64: open connections, new connections per
/// second, and password requests per minute. Exceeding one returns HTTP 429.
inline constexpr std::uint32_t connections_per_address = 5000;
inline constexpr std::uint32_t connects_per_second = 200;
inline constexpr std::uint32_t logins_per_minute = 60;
/// Requests that are not charged to a user are charged to the client's IP
/// prefix. Its rate limit, in cost units per second, is `connects_per_second`
/// times this factor. Exceeding the limit returns HTTP 429.
inline constexpr std::uint32_t request_units_per_connect = 3;
/// Input that is not otherwise rate-limited counts against the rate limit of
/// the client's IP prefix. This many bytes cost one unit.
inline constexpr std::size_t input_bytes_per_unit = 2048;
/// Extra bytes charged to the rate limit for each WebSocket control frame,
/// rejected command or HTTP header line, because these cost more to process
/// than their size suggests.
inline constexpr std::size_t input_item_bytes = 256;
/// One ping or pong per interval is exempt from rate limiting.
inline constexpr auto free_ping_interval = 1s;
/// Maximum input per connection that has not yet been charged to the rate limit
/// of the client's IP prefix. Above this limit, reading pauses until the rate
/// limit allows the charge, which is retried every `uncharged_input_pause`.
inline constexpr std::size_t uncharged_input_bytes_max = 8 * 1024;
inline constexpr auto uncharged_input_pause = 500ms;
/// The burst size of rate limits, in seconds' worth of the sustained rate.
inline constexpr double burst_seconds = commands_burst / commands_per_second;
/// A node reports a user's write volume to that user's shard in increments of
/// 1/64 of the daily write quota. A user can therefore exceed the quota by one
/// increment per node.
inline constexpr std::uint64_t user_bytes_parts = 64;
/// After a user disconnects, a node may discard this many bytes of write quota
/// usage that it has not yet reported to the user's shard.
inline constexpr std::uint64_t bytes_forgotten_max = 64 * 1024;
/// The retry delay suggested to a user who has too many connections.
inline constexpr auto crowded_wait = 5s;
/// Maximum users, and IP addresses, with rate-limit state on a node. Additional
/// users and addresses are not limited.
inline constexpr std::size_t counted_max = 500'000;
/// Idle rate-limit state is evicted after this many insertions, or after as
/// many insertions as there were items left by the last eviction, whichever is
/// greater. This amortises the cost of the scan.
inline constexpr std::size_t counted_sweep_min = 1024;
/// Maximum IP networks or web origins in one command-line option. With more,
/// the node does not start.
inline constexpr std::size_t option_values_max = 64;
/// Maximum failover nodes advertised to the web client.
inline constexpr std::size_t page_other_nodes_max = 4;

} // namespace caucus::limits

namespace caucus {

/// The configurable client limits (docs/reference/limits.md). 0 means
/// unlimited.
struct client_limits {
  std::uint32_t commands_per_second
    = static_cast<std::uint32_t>(limits::commands_per_second);
  std::uint32_t user_commands_per_second = limits::user_commands_per_second;
  std::uint32_t connections_per_user = limits::connections_per_user;
  std::uint32_t connections_per_address = limits::connections_per_address;
  std::uint32_t connects_per_second = limits::connects_per_second;
  std::uint32_t logins_per_minute = limits::logins_per_minute;
  std::uint64_t user_bytes_per_day = limits::user_bytes_per_day;

  bool operator==(const client_limits&) const = default;
};

} // namespace caucus
