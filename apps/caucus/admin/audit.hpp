// `caucus admin audit`: prints the audit log of the whole cluster.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Returns 1 if records may be missing, because a node did not respond or a
/// file is damaged. Otherwise returns 0.
[[nodiscard]] int print_audit_log(const admin_options& options);

} // namespace caucus::cli
