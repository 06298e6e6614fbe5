// Finds or creates the account of a person whom the provider has confirmed.
#pragma once

#include "actors/client/accounts/account_steps.hpp"

namespace caucus {

/// Answers `done` with a token, or why not.
void open_sign_on_account(account_steps& steps, sign_on_account person,
                          account_callback done);

} // namespace caucus
