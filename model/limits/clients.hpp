// Limits of connections, users and addresses.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

namespace caucus::limits {

using namespace std::chrono_literals;

// -- one connection ----------------------------------------------------------

/// Bytes of a WebSocket message from a client. Beyond: close code 1009.
inline constexpr std::size_t frame_bytes_max = 64 * 1024;
/// Commands in one array frame. Beyond: `bad_request` for each further one.
inline constexpr std::size_t frame_commands_max = 64;
/// Nesting of JSON in a command, and its fields. Beyond: `bad_request`.
inline constexpr std::size_t json_depth_max = 32;
inline constexpr std::size_t json_fields_max = 32;
/// Bytes that may wait for a socket. Beyond: messages wait as heads only.
inline constexpr std::size_t write_queue_bytes_max = 256 * 1024;
/// Further bytes for `conv.added` and `conv.removed`. Beyond: heads only.
inline constexpr std::size_t write_queue_membership_bytes = 64 * 1024;
/// Frames that the node sends in one array, and their bytes. Beyond: a new one.
inline constexpr std::size_t coalesce_frames_max = 64;
inline constexpr std::size_t coalesce_bytes_max = 64 * 1024;
/// The newest marks, typing and presence for a slow reader. Beyond: dropped.
inline constexpr std::size_t write_queue_latest_max = 256;
/// Bytes that may wait for a socket, replies included. Beyond: the node reads
/// nothing more from the client until half of them have left.
inline constexpr std::size_t write_queue_pause_bytes = 512 * 1024;
/// Conversations whose heads wait for a slow reader. Beyond: close `stalled`.
inline constexpr std::size_t write_queue_heads_max = 1000;
/// Commands without an answer yet, and those among them whose answer is a page.
/// The second limit, `write_queue_pause_bytes` and the size of a page bound the
/// memory for a client that does not read. Beyond: `too_many_in_flight`.
inline constexpr std::size_t in_flight_max = 256;
inline constexpr std::size_t pages_in_flight_max = 4;
/// Commands that wait for the answer to `hello`. Beyond: `too_many_in_flight`.
inline constexpr std::size_t commands_behind_hello_max = 64;
/// Commands before the answer to `hello`, which no user pays for. Beyond: close
/// `abusive`.
inline constexpr std::uint32_t anonymous_commands_max = 128;
/// Commands of one connection, as a token bucket. Beyond: `rate_limited`.
inline constexpr double commands_per_second = 2000;
inline constexpr double commands_burst = 4000;
/// Frames that are neither JSON nor CBOR. Beyond: close `abusive`.
inline constexpr std::uint32_t bad_frames_max = 20;
/// Header lines of a request. Beyond: HTTP 431.
inline constexpr std::size_t http_header_lines_max = 100;
/// The extensions of one chunk of a body. Beyond: HTTP 400.
inline constexpr std::size_t chunk_extension_bytes_max = 256;
/// Time for a TLS handshake on the client port. Beyond: the socket is closed.
inline constexpr auto tls_handshake_timeout = 10s;
/// Time to say `hello`. Beyond: close `hello_timeout`.
inline constexpr auto hello_timeout = 10s;
/// Longest time between two pings. Two unanswered pings end the session.
inline constexpr auto ping_interval = 25s;
/// The node closes a session whose client reads nothing for this long.
inline constexpr auto stalled_reader_timeout = 60s;
/// Time for the client to answer a close. Beyond: the node cuts the socket.
inline constexpr auto close_timeout = 5s;
/// Time to answer a command. Beyond: `timeout`, and the client may try again.
inline constexpr auto command_timeout = 15s;
/// How long a node may stand still. Beyond: it ignores all that its clients
/// have sent meanwhile, and they connect again.
inline constexpr auto hang_time_max = 30s;
/// How long the node retries a command, and its pauses. Beyond: `unavailable`.
inline constexpr auto command_retry_time = 10s;
inline constexpr auto command_retry_min = 50ms;
inline constexpr auto command_retry_max = 500ms;
/// Time from a command to its answer `conv_not_found`. It is the same whether
/// the conversation exists or not, so that a stranger cannot find out. It must
/// be longer than the check takes.
inline constexpr auto not_found_time = 100ms;
/// Clients that may have missed something call `sync` within this time. A
/// thread with many clients adds time, so that only this many call in a second.
inline constexpr auto resync_spread = 2s;
inline constexpr std::int64_t resync_per_second = 5000;

// -- one user and one address. `client_limits` has what the operator chose ----

/// Work per second that one user may cause on this node, in the units of
/// `quota_cost`. Beyond: `rate_limited`.
inline constexpr std::uint32_t user_commands_per_second = 4000;
/// Bytes that one user may write in a day (UTC). Beyond: `quota_exceeded`.
inline constexpr std::uint64_t user_bytes_per_day = 2ULL << 30;
/// Connections and HTTP commands of one user to this node. Beyond: `crowded`.
inline constexpr std::uint32_t connections_per_user = 100;
/// From one IPv4 address or IPv6 /64: connections, new ones in a second, and
/// requests with a password. Beyond: HTTP 429.
inline constexpr std::uint32_t connections_per_address = 5000;
inline constexpr std::uint32_t connects_per_second = 200;
inline constexpr std::uint32_t logins_per_minute = 60;
/// A site pays for each request that no user pays for. In a second it has this
/// many units for each of its `connects_per_second`. Beyond: HTTP 429.
inline constexpr std::uint32_t request_units_per_connect = 3;
/// It also pays a unit for this much input that has no other price.
inline constexpr std::size_t input_bytes_per_unit = 2048;
/// A control frame, a refused command or a header line is more work than its
/// few bytes. It counts as this many more.
inline constexpr std::size_t input_item_bytes = 256;
/// A ping or pong is free if the last free one is this old.
inline constexpr auto free_ping_interval = 1s;
/// Such input of one connection. Beyond: the node reads on when the site has
/// paid, and tries that at this interval.
inline constexpr std::size_t unpaid_input_bytes_max = 8 * 1024;
inline constexpr auto unpaid_input_pause = 500ms;
/// After a pause, a client may use the limits of this many seconds at once.
inline constexpr double burst_seconds = commands_burst / commands_per_second;
/// The day's bytes are divided into this many parts. A node reports each used
/// part to the user's shard, so a user may exceed the limit by one per node.
inline constexpr std::uint64_t user_bytes_parts = 64;
/// A node may forget this many unreported bytes after their user has left.
inline constexpr std::uint64_t bytes_forgotten_max = 64 * 1024;
/// How long a user with too many connections should wait before a new one.
inline constexpr auto crowded_wait = 5s;
/// Users, and addresses, that a node counts. Beyond: new ones have no limit.
inline constexpr std::size_t counted_max = 500'000;
/// The node drops idle counts after this many new ones. If more than this
/// remain, it waits for as many new ones as remained.
inline constexpr std::size_t counted_sweep_min = 1024;
/// Networks or origins in one option. Beyond: the node does not start.
inline constexpr std::size_t option_values_max = 64;
/// Other nodes that a page tries when its own is dead. It never hears of more.
inline constexpr std::size_t page_other_nodes_max = 4;

} // namespace caucus::limits

namespace caucus {

/// The limits of clients that an operator can change
/// (docs/reference/limits.md). 0: no limit.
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
