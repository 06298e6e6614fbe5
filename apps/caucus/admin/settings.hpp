// `caucus admin settings`: shows and changes cluster-wide settings.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Lists all settings, or prints or changes one. Prompts for confirmation
/// before a change that deletes data. Throws if a request fails.
[[nodiscard]] int manage_settings(const admin_options& options);

} // namespace caucus::cli
