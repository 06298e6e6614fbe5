// Tells from its data directory why a node does not run.
#pragma once

#include "storage/rocks/corruption_record.hpp"

namespace caucus::node {

/// Returns the rest of a sentence that says that the node is not running. Only
/// the data directory can name corruption if the node has no peers.
[[nodiscard]] inline std::string
advise_on_stopped_node(const std::filesystem::path& data) {
  storage::corruption_record record;
  record.open(data / "db", /*is_writable=*/false);
  if (record.cause().empty())
    return ": start it, or pass the URL of another node with --url";
  return "; its database is corrupt: " + record.cause() + ". "
         + std::string{storage::damage_advice};
}

} // namespace caucus::node
