// Imports an export into Caucus through the backend API.
#pragma once

#include "apps/caucus/import/chat_export.hpp"
#include "apps/caucus/import/import_context.hpp"

namespace caucus::cli {

/// Every step is idempotent, so an interrupted import can be rerun. Calls
/// `show` after each step to report progress.
///
/// Throws std::runtime_error, before writing any conversation, if a user id in
/// the export is already taken by an unrelated account. Accounts listed in
/// `rules.existing_users` are accepted anyway, and stay unchanged.
[[nodiscard]] import_summary import_history(chat_export& from,
                                            const import_rules& rules,
                                            const node_api& node,
                                            const std::function<void()>& show);

} // namespace caucus::cli
