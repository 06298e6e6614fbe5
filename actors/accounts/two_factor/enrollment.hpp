// Enables and disables 2FA, and regenerates recovery codes.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

/// The caller must have verified the password against `credentials`.
account_task change_own_two_factor(account_steps& steps,
                                   storage::credentials_row credentials,
                                   net::two_factor_change request);

/// Returns the user's 2FA status. The caller must have verified the token.
account_task describe_two_factor(account_steps& steps,
                                 storage::credentials_row credentials);

/// Removes a user's 2FA. The caller must have verified that the request comes
/// from an operator.
account_task remove_two_factor_of(account_steps& steps, user_id user);

} // namespace caucus
