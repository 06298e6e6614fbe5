// Decides who may reset a password, and who may be promoted or demoted
// (docs/internals/decisions/0054-operators-who-are-people.md).
#pragma once

#include "storage/format/records.hpp"

#include <string_view>

namespace caucus::storage {

inline constexpr std::string_view reset_link_is_gone
  = "This link has been used, or is no longer valid. Ask for a new one.";

// Each function returns the reason for `forbidden`. Empty: it is allowed.

/// Holds when a link is made, and again when it is used.
[[nodiscard]] std::string_view refusal_of_reset(const user_row& row,
                                                const credentials_row& login,
                                                bool by_operator);

[[nodiscard]] std::string_view refusal_of_logout(const user_row& row,
                                                 const credentials_row& login,
                                                 bool by_operator);

/// Looks only at promotions, and at what the command does to an operator.
[[nodiscard]] std::string_view refusal_of_put(const user_row& row,
                                              const credentials_row& login,
                                              const put_user& command,
                                              bool sets_password);

} // namespace caucus::storage
