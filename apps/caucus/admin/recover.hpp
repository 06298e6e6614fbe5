// `caucus admin recover`: makes a cluster from the survivors of a lost
// majority.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/commands.hpp"

namespace caucus::cli {

void add_recover(CLI::App& admin, admin_options& into);

} // namespace caucus::cli
