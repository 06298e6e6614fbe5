// `caucus admin convert`: converts the data of builds before 1.0.0-rc.1.
#pragma once

#include "apps/caucus/admin/admin.hpp"
#include "apps/caucus/commands.hpp"

namespace caucus::cli {

void add_convert(CLI::App& admin, admin_options& into);

} // namespace caucus::cli
