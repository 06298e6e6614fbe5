// Finds settings that are valid, but unsafe or likely to lock users out.
#pragma once

#include "apps/caucusd/settings/setting_table.hpp"
#include "cluster/health/node_problem.hpp"

namespace caucus::node {

/// The warnings for `--check-config`, the log and `caucus admin status`. None
/// of them stops a node from starting. A setting that may be intended gets only
/// `advice`, so that the status stays OK.
[[nodiscard]] std::vector<node_problem>
find_setting_warnings(const parsed_settings& values);

/// Joins the text and the advice.
[[nodiscard]] std::string describe_warning(const node_problem& warning);

} // namespace caucus::node
