// Imports the output of `caucus export --all`. Ids, roles and message bodies
// need no conversion, unlike those from other chat systems.
#pragma once

#include "apps/caucus/back_end/node_api.hpp"
#include "apps/caucus/import/import_summary.hpp"

namespace caucus::cli {

/// Safe to rerun after an interruption. Throws std::runtime_error before any
/// write if this is not a full export, or if a user ID is already taken by a
/// different user. `existing_users` lists accounts that may be reused anyway.
[[nodiscard]] import_summary
import_caucus_export(const file_opener& open,
                     const std::set<std::string>& existing_users,
                     const node_api& node);

} // namespace caucus::cli
