// `caucus admin scrub`: verifies the data of all nodes.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Starts a scrub on every node, waits for it, and prints the findings. Returns
/// 0 if all data is intact, 1 if some is damaged, and otherwise 3 if some could
/// not be checked, or no node responds.
[[nodiscard]] int run_scrub(const admin_options& options);

} // namespace caucus::cli
