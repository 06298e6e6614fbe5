// `caucus admin status`, `upgrade check` and `explain`.
// Each function returns the exit code.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Nagios plugin exit codes, which most monitoring systems support.
enum monitor_code : int {
  monitor_ok,
  monitor_warning,
  monitor_critical,
  monitor_unknown
};

/// Returns a `monitor_code`, even if the node does not respond.
[[nodiscard]] int print_status(const admin_options& options);

/// Returns 0 if the node can be stopped safely, otherwise 1.
[[nodiscard]] int check_upgrade(const admin_options& options);

[[nodiscard]] int explain_message(const admin_options& options);

} // namespace caucus::cli
