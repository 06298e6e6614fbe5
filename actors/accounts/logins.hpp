// Issues the tokens of logins, and lists and ends logins (decision 0124).
#pragma once

#include "actors/accounts/account_steps.hpp"

namespace caucus {

// Below, `who` is a token that `row` allows.

/// Ends the token's own login, or only this token if it has none in the list.
task<> end_own_login(account_steps& steps, auth::claims who,
                     storage::credentials_row row);

/// Answers with the user's logins, the last renewed one first.
account_task read_logins(account_steps& steps, auth::claims who,
                         storage::credentials_row row, net::caller from);

/// `id`: as in the list, or `net::other_logins`. An unknown one is no error.
account_task end_listed_logins(account_steps& steps, auth::claims who,
                               storage::credentials_row row, net::caller from,
                               std::string id);

} // namespace caucus
