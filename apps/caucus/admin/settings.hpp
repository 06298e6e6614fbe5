// `caucus admin settings`: shows and changes cluster-wide settings.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Prints all settings, or the value of `name`, or changes it to `values`. Asks
/// on the terminal before a change that removes data. Throws as `ask` does.
[[nodiscard]] int manage_settings(const admin_options& options);

} // namespace caucus::cli
