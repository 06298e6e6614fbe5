// Compares the generators with the server's declarations, so that a new client
// command cannot be forgotten.
#include "model/frames/frame_ops.hpp"
#include "tests/simulator/clients/commands.hpp"

namespace caucus::simulator {

void check_command_coverage(world& cluster) {
  const std::map<std::string, std::string> left_out{
    {"file.begin", "the file store is not simulated"},
    {"file.cancel", "needs an upload"},
    {"file.info", "needs an upload"},
    {"file.link", "needs an upload"},
    {"file.list", "needs an upload"},
    {"link.preview", "stores its image in the file store"},
    {"msg.search", "the search index uses real files"},
  };
  std::set<std::string> listed;
  for (const auto* table :
       {&modelled_commands, &other_commands, &http_requests})
    for (const auto& row : *table) {
      listed.insert(row.commands.begin(), row.commands.end());
      listed.insert(row.follow_ups.begin(), row.follow_ups.end());
    }
  for (const auto& [name, reason] : left_out)
    if (!listed.insert(name).second)
      cluster.fail(name + " is generated, but also left out: " + reason);
  for (const auto& name : listed)
    if (frame::find_declaration(name) == nullptr)
      cluster.fail(name + " is not a declared client command");
  for (const auto& declared : frame::all_declarations())
    if (const std::string name{declared.name}; !listed.contains(name))
      cluster.fail(name
                   + " needs a generator in other_commands.cpp, or a "
                     "reason in command_coverage.cpp");
}

} // namespace caucus::simulator
