// Checks: a webhook decides about a message before it is stored.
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

/// Makes a webhook a check.
struct check_policy {
  std::uint32_t timeout_ms = 0;
  check_action on_failure = check_action::refuse; // never `replace`

  bool operator==(const check_policy&) const = default;
};

/// A check's answer.
struct check_verdict {
  check_action action = check_action::refuse;
  std::string reason{}; // only for `refuse`; may be empty
  std::string body{};   // only for `replace`: a JSON object

  bool operator==(const check_verdict&) const = default;
};

/// Part of a send or an edit in the log, if a check has refused or replaced its
/// body. The log never contains that body.
struct check_mark {
  /// The `content_hash` of what the client sent, which identifies a retry.
  std::uint64_t sent_hash = 0;
  /// Apply answers errc::refused, unless the `cid` is stored already.
  bool is_refused = false;
};

} // namespace caucus
