// Raft commands for two-factor authentication (2FA). All fail with
// `user_not_found` for an unknown user. See command.hpp for the compatibility
// rules.
#pragma once

#include "model/accounts/two_factor.hpp"
#include "model/ids.hpp"

namespace caucus {

/// Counts an incorrect one-time code, or consumes a correct one. The proposer
/// has verified the code against `secret`, but reveals the outcome only after
/// this command is applied. Result: `otp_result`. Fails with `conflict` if the
/// secret has since been changed or removed.
struct try_code {
  static constexpr unsigned wire_id = 190;
  static constexpr version_number added_in = 3;

  user_id user{};
  std::string secret{};        // the encrypted TOTP secret
  std::uint64_t step = 0;      // the TOTP time step that matched, or 0
  std::string recovery_hash{}; // set instead of `step` for a recovery code
  // True if the user's first factor was a password reset link, and false if it
  // was the password.
  bool with_reset_link = false;
  std::uint64_t attempt = 0; // random, and never 0
  unix_ms now_ms = 0;
};

/// Enables or disables 2FA, or regenerates the recovery codes, on behalf of the
/// account owner. Enabling requires a confirmed one-time code (`step`), and
/// revokes all tokens. Fails with `conflict` if all tokens were revoked, or the
/// TOTP secret has changed, since the owner authenticated.
struct set_two_factor {
  static constexpr unsigned wire_id = 191;
  static constexpr version_number added_in = 3;

  user_id user{};
  std::uint64_t epoch = 0;
  std::string before{}; // the current TOTP secret; empty if 2FA is off
  std::string after{};
  std::vector<std::string> recovery_hashes{};
  // The TOTP time step of the code that confirmed the new secret.
  std::uint64_t step = 0;
  unix_ms now_ms = 0;
};

/// Disables 2FA on behalf of an operator, and revokes all tokens. Changes
/// nothing if 2FA was not enabled.
struct remove_two_factor {
  static constexpr unsigned wire_id = 192;
  static constexpr version_number added_in = 3;

  user_id user{};
  unix_ms now_ms = 0;
};

} // namespace caucus
