// Decides who may reset a password, and who may be promoted or demoted
// (docs/internals/decisions/0054-operators-who-are-people.md). Also decides
// about one-time codes.
#pragma once

#include "model/log/command.hpp"
#include "storage/format/records.hpp"

#include <string_view>

namespace caucus::storage {

inline constexpr std::string_view reset_link_is_gone
  = "This link has been used, or is no longer valid. Ask for a new one.";

// Each function returns the reason for `forbidden`. Empty: it is allowed.

/// Holds when a link is made, and again when it is used.
[[nodiscard]] std::string_view
refusal_of_reset(const user_row& row, const credentials_row& credentials,
                 bool by_operator);

[[nodiscard]] std::string_view
refusal_of_logout(const user_row& row, const credentials_row& credentials,
                  bool by_operator);

/// Looks only at promotions, and at what the command does to an operator.
[[nodiscard]] std::string_view
refusal_of_put(const user_row& row, const credentials_row& credentials,
               const put_user& command, bool sets_password);

// -- the second factor --------------------------------------------------------

inline constexpr std::string_view second_factor_has_changed
  = "The account was changed by another request. Try again.";
inline constexpr std::string_view token_lacks_second_factor
  = "This server requires two-factor authentication (2FA). Log in again to set "
    "it up.";

/// Uses up the code, or counts it as wrong.
[[nodiscard]] otp_result use_code(second_factor_row& factor,
                                  const try_code& command);

/// Whether the user must have a second factor. Without one, no token is valid.
[[nodiscard]] bool needs_second_factor(second_factor_rule rule,
                                       const user_row& row,
                                       const credentials_row& credentials);

} // namespace caucus::storage
