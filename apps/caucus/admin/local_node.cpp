// Finds the data directory of the node installed on this machine.
#include "apps/caucus/admin/local_node.hpp"

#include "apps/caucus/commands.hpp"

#include <cstdlib>
#include <fstream>

namespace caucus::cli {

std::string find_local_data_folder() {
  if (const char* folder = std::getenv("CAUCUS_DATA"); folder && *folder)
    return folder;
  const char* path = std::getenv("CAUCUS_CONFIG");
  std::ifstream file{path && *path ? path : "/etc/caucus/caucus.conf"};
  for (const auto& option : CLI::ConfigTOML{}.from_config(file))
    if (option.fullname() == "data" && option.inputs.size() == 1)
      return option.inputs.front();
  return {};
}

} // namespace caucus::cli
