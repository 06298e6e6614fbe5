// Error codes: why a request was refused.
#pragma once

#include "support/version_marks.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

/// Why a request was refused. Numbers are sent between nodes: never renumber.
/// `to_string` gives the `code` that clients see, and `describe` says what each
/// one means. INTERNAL: only nodes and operators see it.
enum class errc : std::uint8_t {
  none = 0,
  bad_request = 1,
  unknown_op = 2,
  hello_required = 3,
  already_hello = 4,
  bad_token = 5,
  token_expired = 6,
  bad_credentials = 7, // does not say whether the user or the password is wrong
  user_exists = 8,
  user_not_found = 9,
  conv_not_found = 10, // also if the user is not in it
  not_member = 11,     // a user who is named in the command
  conflict = 12, // does not fit the current state, e.g. a `cid` was used before
  too_large = 13,    // a body, a list of contacts, ...
  rate_limited = 14, // `retry_after_ms` says how long to wait
  too_many_in_flight = 15,
  timeout = 16,     // the outcome is unknown; a retry by `cid` is safe
  unavailable = 17, // overloaded or without a leader; nothing was done
  not_leader = 18,  // INTERNAL: this node does not lead the shard
  internal = 19,    // a bug or a fault of the node; the outcome is unknown
  shutting_down = 20,
  too_many_members = 21,
  forbidden = 22,
  node_taken = 23,     // INTERNAL: the number was given before, or none is left
  node_not_found = 24, // INTERNAL
  node_removed = 25,   // INTERNAL: the asking node must stop
  message_not_found = 26, // or it was deleted
  quota_exceeded = 27,    // `retry_after_ms` says when the next day begins
  overloaded = 28,      // INTERNAL: too many reads wait. Becomes `unavailable`
  cursor_expired = 29,  // of the event feed, or of `sync`
  upgrade_pending = 30, // needs a higher cluster version; nothing was done
  incompatible = 31,    // INTERNAL: the asking node's program does not fit
  // Clients get these as the `reason` of `bad_token`.
  password_reset = 32,
  removal_pending = 33,
  account_removed = 34,
  refused = 35, // by a conversation's check; the text is its reason
  gap = 36,     // an append begins after the end of the text
  closed = 37,  // the streamed message has ended
  otp_required = 38,
  bad_otp = 39,
  second_factor_required = 40,
  login_too_old = 41, // clients get it as the `reason` of `forbidden`
  muted = 42,         // a `reason` of `forbidden`: the member is timed out
  bad_new_otp = 43,   // a `reason` of `bad_otp`
  last = bad_new_otp,
};

constexpr auto added_values(errc) {
  return std::array{added_value{errc::login_too_old, 4},
                    added_value{errc::muted, 4},
                    added_value{errc::bad_new_otp, 4}};
}

/// Returns the code that a reason belongs to, and any other code as it is.
[[nodiscard]] constexpr errc without_reason(errc code) noexcept {
  switch (code) {
    case errc::password_reset:
    case errc::removal_pending:
    case errc::account_removed: return errc::bad_token;
    case errc::login_too_old:
    case errc::muted: return errc::forbidden;
    case errc::bad_new_otp: return errc::bad_otp;
    default: return code;
  }
}

/// The highest value, for decoders.
inline constexpr auto errc_max = static_cast<std::uint8_t>(errc::last);

/// The wire code, e.g. `not_member`.
[[nodiscard]] std::string to_string(errc code);

/// Reads a wire code. If it is unknown, returns false and keeps `code`.
bool from_string(std::string_view text, errc& code) noexcept;

/// Whether the same request may succeed later without a change.
[[nodiscard]] bool retryable(errc code) noexcept;

/// One sentence for people.
[[nodiscard]] std::string_view describe(errc code) noexcept;

} // namespace caucus
