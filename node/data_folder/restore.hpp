// Creates a data folder from a backup.
#pragma once

#include "model/log/removal_commands.hpp"

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace caucus::node {

/// Called with one line of text for each step.
using restore_progress = std::function<void(const std::string&)>;

/// Creates the folder `to`, which must not exist, from copies of one or more
/// nodes' stores. The result is a new cluster of one node, which is the only
/// voter of all groups and has the number of the first copy's node. Each shard
/// comes from the copy that had applied most of it, and so do the service keys
/// and webhooks. The placement, other nodes and the old cluster's id are not
/// restored. Webhooks get some events again. For files, see files/backup.hpp.
///
/// `from`: copies, or folders with copies in folders node-N, of which
/// incomplete ones are skipped. Reads one copy after the other, and each row
/// that it needs once. Blocks.
///
/// `erasures`: people to remove from the new folder.
///
/// Returns a one-line message if it fails: no copy has a shard, the copies are
/// of different clusters, `to` exists, or a file is damaged. It then deletes
/// what it has written. Until all is done, the folder is called `to`.part.
[[nodiscard]] std::string
restore(const std::vector<std::filesystem::path>& from,
        const std::filesystem::path& to, const restore_progress& progress,
        const std::vector<remove_user>& erasures = {});

} // namespace caucus::node
