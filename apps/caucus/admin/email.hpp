// `caucus admin invite-all` and `caucus admin test-email`.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Prints a CSV file with the activation links that were not sent by email.
/// Returns 1 if an email could not be sent.
int invite_all(const admin_options& options);

int send_test_email(const admin_options& options);

} // namespace caucus::cli
