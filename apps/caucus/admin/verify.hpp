// `caucus admin backup verify`.
#pragma once

#include "apps/caucus/admin/admin.hpp"

namespace caucus::cli {

/// Restores `options.from` to a temporary directory, which is deleted even
/// after a crash or signal. Returns 1 if the backup is damaged or unreadable.
/// Forks, so the process must be single-threaded.
[[nodiscard]] int verify_backup(const admin_options& options);

} // namespace caucus::cli
