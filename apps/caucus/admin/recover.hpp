// `caucus admin restore` and `recover`: build a new cluster from backups, or
// from the surviving nodes' data.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/commands.hpp"

namespace caucus::cli {

void add_restore(CLI::App& admin, admin_options& into);
void add_recover(CLI::App& admin, admin_options& into);

} // namespace caucus::cli
