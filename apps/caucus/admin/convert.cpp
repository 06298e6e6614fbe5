// `caucus admin convert`: converts the data of builds before 1.0.0-rc.1.
#include "apps/caucus/admin/convert.hpp"

#include "apps/caucus/admin/dialogue.hpp"
#include "apps/caucusd/convert/convert.hpp"

#include <iostream>

namespace caucus::cli {

namespace {

int convert_early_data(const admin_options& options) {
  std::cout << node::convert(
    {.from = {options.from.begin(), options.from.end()},
     .to = options.data,
     .allows_missing_nodes = options.allows_missing_nodes,
     .keeps_groups_open = options.keeps_groups_open,
     .progress = print_progress});
  std::cout << options.data
            << " is ready. Start a node on it, and then any others with empty "
               "data directories\n";
  return 0;
}

} // namespace

void add_convert(CLI::App& admin, admin_options& into) {
  auto& command = *admin.add_subcommand(
    "convert", "Convert data from before 1.0.0-rc.1 (schema 4 or 6) into a new "
               "data directory. The old directories stay unchanged");
  command.callback([&into] { into.command = convert_early_data; });
  command
    .add_option("--from", into.from,
                "Data directory of a stopped node, or a backup. Repeat for "
                "each node of a cluster")
    ->type_name("DIR")
    ->required();
  command.add_option("--data", into.data, "Data directory to create")
    ->type_name("DIR")
    ->required();
  command.add_flag("--allow-missing-nodes", into.allows_missing_nodes,
                   "Convert without a quorum of the old nodes, and lose the "
                   "changes that only the missing nodes have");
  command.add_flag("--keep-groups-open", into.keeps_groups_open,
                   "Make open groups public, so that every user can find and "
                   "join them. By default they become private");
}

} // namespace caucus::cli
