// The two-factor authentication (2FA) state of an account (decision 0123).
#pragma once

#include "model/time.hpp"
#include "model/version.hpp"

#include <string>
#include <vector>

namespace caucus {

/// Which users must enable 2FA. Applies only to accounts with a password.
enum class two_factor_rule : std::uint8_t {
  optional = 0,
  admins = 1,
  all = 2,
  last = all,
};

/// Counts consecutive incorrect one-time codes.
struct wrong_codes {
  static constexpr version_number added_in = 3;

  std::uint32_t count = 0;
  unix_ms last_ms = 0;

  /// Milliseconds until the user may try another one-time code, or 0 if there
  /// is no wait.
  [[nodiscard]] unix_ms wait_ms(unix_ms now) const;

  bool operator==(const wrong_codes&) const = default;
};

struct two_factor_row {
  static constexpr version_number added_in = 3;

  std::string secret{};                       // encrypted with `token.key`
  std::vector<std::string> recovery_hashes{}; // of unused recovery codes
  /// The last accepted TOTP time step. Codes up to this step cannot be reused.
  std::uint64_t last_step = 0;
  /// Identifies the last attempt whose one-time code was accepted, so that a
  /// retry of the same Raft command (`try_code`) also succeeds.
  std::uint64_t last_attempt = 0;
  /// Incorrect one-time codes are counted separately for logins and for
  /// password resets, so that the holder of a reset link cannot lock the
  /// account owner out.
  wrong_codes with_password{};
  wrong_codes with_reset_link{};
  /// True if 2FA was enabled using a password that an API key had set. The key
  /// may have been stolen, so `key revoke` removes both the password and 2FA.
  bool follows_key = false;

  bool operator==(const two_factor_row&) const = default;
};

} // namespace caucus
