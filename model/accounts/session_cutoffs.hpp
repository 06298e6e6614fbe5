// What earlier values of the settings mean for existing sessions.
#pragma once

#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <chrono>

namespace caucus {

/// Stored with the settings, so that one write changes a setting and ends the
/// sessions of all shards, and no later change revives them. 0 means never.
struct session_cutoffs {
  static constexpr version_number added_in = 6;

  /// Sessions that were last renewed before this time have reached an earlier
  /// `session-max-age`.
  unix_ms renewed_ms = 0;
  /// SSO sessions from before this time were admitted under rules that no
  /// longer apply.
  unix_ms sso_ms = 0;
  /// Tokens issued under an earlier, longer `session-lifetime` expire by then.
  unix_ms last_expiry_ms = 0;

  /// `sso_ms`, unless a clock that was far ahead has set it. Until that time,
  /// it would end every new session too.
  [[nodiscard]] unix_ms sso_ms_at(unix_ms now) const {
    return sso_ms <= now + in_ms(std::chrono::minutes{1}) ? sso_ms : 0;
  }

  bool operator==(const session_cutoffs&) const = default;
};

} // namespace caucus
