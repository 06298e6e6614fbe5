// Error codes.
#pragma once

#include "support/version_marks.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

/// The reason why a request was rejected. The values are sent between nodes, so
/// never renumber them. `to_string` returns the `code` that clients see, and
/// `describe` the default message. Codes marked INTERNAL are visible only to
/// nodes and operators.
enum class errc : std::uint8_t {
  none = 0,
  bad_request = 1,
  unknown_op = 2,
  hello_required = 3,
  already_hello = 4,
  bad_token = 5,
  token_expired = 6,
  bad_credentials = 7, // wrong username or password, without revealing which
  user_exists = 8,
  user_not_found = 9,
  conv_not_found = 10, // also if the caller is not a member
  not_member = 11,     // refers to a user named in the command
  conflict = 12,       // conflicts with the current state, e.g. a reused `cid`
  too_large = 13,      // a size or count limit was exceeded
  rate_limited = 14,   // `retry_after_ms` says how long to wait
  too_many_in_flight = 15,
  timeout = 16,     // the outcome is unknown; a retry by `cid` is safe
  unavailable = 17, // overloaded or leaderless; the request was not applied
  not_leader = 18,  // INTERNAL: this node does not lead the shard
  internal = 19,    // a bug or node failure; the outcome is unknown
  shutting_down = 20,
  too_many_members = 21,
  forbidden = 22,
  node_taken = 23,        // INTERNAL: node id already used, or none is left
  node_not_found = 24,    // INTERNAL
  node_removed = 25,      // INTERNAL: the requesting node must shut down
  message_not_found = 26, // also for deleted messages
  quota_exceeded = 27,    // `retry_after_ms` is the time until the next day
  overloaded = 28,        // INTERNAL: read queue full; sent as `unavailable`
  cursor_expired = 29,    // an event feed or `sync` cursor
  upgrade_pending = 30,   // requires a higher cluster version; not applied
  incompatible = 31,      // INTERNAL: the requesting node has the wrong binary
  // Clients receive the next three codes in the `reason` field of a `bad_token`
  // error.
  password_reset = 32,
  removal_pending = 33,
  account_removed = 34,
  refused = 35, // by a moderation webhook, which supplies the message
  gap = 36,     // a `msg.append` offset is beyond the end of the text
  closed = 37,  // the streamed message has ended
  otp_required = 38,
  bad_otp = 39,
  second_factor_required = 40,
  login_too_old = 41, // a `reason` of `forbidden`
  muted = 42,         // a `reason` of `forbidden`: the member is timed out
  bad_new_otp = 43,   // a `reason` of `bad_otp`
  slow_mode = 44,     // a `reason` of `forbidden`
  last = slow_mode,
};

constexpr auto added_values(errc) {
  return std::array{
    added_value{errc::login_too_old, 4}, added_value{errc::muted, 4},
    added_value{errc::bad_new_otp, 4}, added_value{errc::slow_mode, 6}};
}

/// Maps a detailed code, which clients see in an error's `reason` field, to its
/// general code, such as `muted` to `forbidden`. Other codes are unchanged.
[[nodiscard]] constexpr errc without_reason(errc code) noexcept {
  switch (code) {
    case errc::password_reset:
    case errc::removal_pending:
    case errc::account_removed: return errc::bad_token;
    case errc::login_too_old:
    case errc::slow_mode:
    case errc::muted: return errc::forbidden;
    case errc::bad_new_otp: return errc::bad_otp;
    default: return code;
  }
}

/// The highest value, for decoders.
inline constexpr auto errc_max = static_cast<std::uint8_t>(errc::last);

/// The wire code, e.g. `not_member`.
[[nodiscard]] std::string to_string(errc code);

/// Parses a wire code. If it is unknown, returns false and leaves `code` as is.
bool from_string(std::string_view text, errc& code) noexcept;

/// Whether the same request may succeed later without a change.
[[nodiscard]] bool retryable(errc code) noexcept;

/// The default human-readable error message.
[[nodiscard]] std::string_view describe(errc code) noexcept;

} // namespace caucus
