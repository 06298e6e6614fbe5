// Turns a second factor on and off, and renews its recovery codes.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

/// The caller has checked the password against `credentials`.
account_task change_own_second_factor(account_steps& steps,
                                      storage::credentials_row credentials,
                                      net::second_factor_change request);

/// The caller has checked the user's token.
account_task describe_second_factor(account_steps& steps,
                                    storage::credentials_row credentials);

/// The caller has checked that an operator asks.
account_task remove_second_factor_of(account_steps& steps, user_id user);

} // namespace caucus
