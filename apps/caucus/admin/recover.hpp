// `caucus admin recover`: builds a new cluster from the surviving nodes' data
// after quorum loss.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/commands.hpp"

namespace caucus::cli {

void add_recover(CLI::App& admin, admin_options& into);

} // namespace caucus::cli
