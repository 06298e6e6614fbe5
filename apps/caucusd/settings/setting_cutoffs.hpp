// Determines which sessions a change of the settings ends.
#pragma once

#include "apps/caucusd/settings/setting_table.hpp"

namespace caucus::node {

/// Returns the cut-offs that apply once the settings have changed from `before`
/// to `after` at the time `now`.
[[nodiscard]] session_cutoffs find_cutoffs(const parsed_settings& before,
                                           const parsed_settings& after,
                                           unix_ms now);

} // namespace caucus::node
