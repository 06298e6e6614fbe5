// The list of deleted accounts, in JSON Lines format. `caucus admin erasures`
// writes it, and `restore --erasures` reads it.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "model/log/removal_commands.hpp"

namespace caucus::cli {

/// Prints the deleted accounts. Fetches all pages first, so that a failure
/// never prints a partial list.
[[nodiscard]] int print_erasures(const admin_options& options);

/// Throws std::runtime_error if the file, or one of its lines, cannot be read.
[[nodiscard]] std::vector<remove_user> read_erasures(const std::string& path);

} // namespace caucus::cli
