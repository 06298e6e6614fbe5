// Authorisation rules for password resets and role changes
// (docs/internals/decisions/0033-privileges-and-audit.md), and validation
// of 2FA codes.
#pragma once

#include "model/log/command.hpp"
#include "storage/format/records.hpp"
#include "support/expected.hpp"

#include <string_view>

namespace caucus::storage {

inline constexpr std::string_view reset_link_is_gone
  = "This link has been used, or is no longer valid. Ask for a new one.";

/// A password hash that no password matches, as in /etc/shadow.
inline constexpr std::string_view locked_password = "!";

// Each `check_may_*` function fails with the message for a `forbidden` error.

/// Checks whether this user's password may be reset. Runs when a password reset
/// link is created, and again when it is used.
expected<void> check_may_reset(const user_row& row,
                               const credentials_row& credentials,
                               bool by_operator);

expected<void> check_may_log_out(const user_row& row,
                                 const credentials_row& credentials,
                                 bool by_operator);

/// Checks whether an account update is allowed. Only promotions, and changes to
/// an operator's account, can be rejected here.
expected<void> check_may_update(const user_row& row,
                                const credentials_row& credentials,
                                const put_user& command, bool sets_password);

/// Checks an update that has turned the account `before` into `after`. An
/// operator's permissions apply whenever their login is not recent.
expected<void> check_may_restrict(const user_row& before, const user_row& after,
                                  bool by_operator);

// -- two-factor authentication (2FA) ------------------------------------------

inline constexpr std::string_view two_factor_has_changed
  = "The account was changed by another request. Try again.";
inline constexpr std::string_view token_lacks_two_factor
  = "This server requires two-factor authentication (2FA). Log in again to set "
    "it up.";

/// Consumes a valid one-time code, or records a failed attempt.
[[nodiscard]] otp_result use_code(two_factor_row& factor,
                                  const try_code& command);

/// Whether 2FA is mandatory for the user. If so, the user's tokens are rejected
/// until 2FA is set up.
[[nodiscard]] bool needs_two_factor(two_factor_rule rule, const user_row& row,
                                    const credentials_row& credentials);

/// Whether the user may ask for a password reset link by email.
[[nodiscard]] bool may_reset_by_email(const user_row& row,
                                      const credentials_row& credentials);

/// Checks that the creator of the account's pending reset link may still reset
/// the password.
expected<void> check_pending_reset(const user_row& row,
                                   const credentials_row& credentials,
                                   bool by_operator);

/// Checks that the command's sender could also set or reset the password,
/// because invitations go to the account's email address.
expected<void> check_may_set_email(const user_row& row,
                                   const credentials_row& credentials,
                                   const put_user& command);

} // namespace caucus::storage
