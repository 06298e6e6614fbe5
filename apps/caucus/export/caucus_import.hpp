// Imports the output of `caucus export --all`. Ids, roles and message bodies
// need no conversion, unlike those from other chat systems.
#pragma once

#include "apps/caucus/import/import_context.hpp"

namespace caucus::cli {

/// Safe to rerun after an interruption. Throws std::runtime_error before any
/// write if this is not a full export, or if a user ID is already taken by a
/// different user. `rules.existing_users` lists accounts that may be reused.
[[nodiscard]] import_summary
import_caucus_export(const source_directory& directory,
                     const import_rules& rules, const node_api& node);

} // namespace caucus::cli
