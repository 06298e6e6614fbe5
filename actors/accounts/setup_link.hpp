// Creates the cluster's first operator account from the one-time setup link.
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

/// Registers `who` as an operator if `who.setup` is the code of an unused setup
/// link. The caller must have validated the username and password.
account_task register_first_operator(account_steps& steps,
                                     net::credentials who);

} // namespace caucus
