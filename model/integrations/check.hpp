// Moderation webhooks ("checks"), which allow, reject or replace a message
// before it is stored.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace caucus {

enum class check_action : std::uint8_t {
  refuse = 0,
  allow = 1,
  replace = 2,
  last = replace,
};

[[nodiscard]] constexpr std::string_view to_string(check_action action) {
  constexpr std::array names{"refuse", "allow", "replace"};
  return names[static_cast<std::size_t>(action)];
}

/// The settings that only moderation webhooks have.
struct check_policy {
  std::uint32_t timeout_ms = 0;
  check_action on_failure = check_action::refuse; // never `replace`

  bool operator==(const check_policy&) const = default;
};

/// A moderation webhook's response.
struct check_verdict {
  check_action action = check_action::refuse;
  std::string reason{}; // only for `refuse`; may be empty
  std::string body{};   // only for `replace`: a JSON object

  bool operator==(const check_verdict&) const = default;
};

/// Attached to the Raft command for a send or edit whose body a moderation
/// webhook rejected or replaced. The original body never enters the Raft log.
struct check_mark {
  /// A hash of the message as the client sent it, before moderation
  /// (`content_hash`), used to recognise retries.
  std::uint64_t sent_hash = 0;
  /// True if the moderation webhook rejected the message. The state machine
  /// then returns `refused`, unless an earlier attempt with the same
  /// idempotency key was stored.
  bool is_rejected = false;
};

} // namespace caucus
