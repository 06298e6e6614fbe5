// Imports the accounts of a Caucus export.
#pragma once

#include "apps/caucus/export/caucus_import_context.hpp"

namespace caucus::cli {

/// Returns the accounts that the export marks as deleted. Delete them last: a
/// direct conversation with a deleted account cannot be created. Throws
/// std::runtime_error before any write if an ID may belong to someone else.
[[nodiscard]] std::set<std::string>
import_exported_users(caucus_import_context& context);

} // namespace caucus::cli
