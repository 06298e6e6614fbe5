// Asks an operator at a terminal before `key revoke` removes anything.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Counts what revoking the API key `options.name` would remove, and throws if
/// the operator declines. Scripts and `--yes` get no prompt.
void confirm_revocation(const admin_options& options);

} // namespace caucus::cli
