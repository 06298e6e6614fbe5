// Reapplies account deletions to a restored database before it goes online.
#pragma once

#include "model/log/removal_commands.hpp"
#include "storage/restore/offline_store.hpp"

#include <span>

namespace caucus::node {

/// Runs the account deletions to completion. `high_water_mark_ms` is an upper
/// bound on the timestamps in all issued message ids; returns its new value.
/// Blocks, and does not sync to disk. Throws if a write or a command fails.
[[nodiscard]] unix_ms replay_erasures(storage::offline_store& store,
                                      node_id self, unix_ms high_water_mark_ms,
                                      std::span<const remove_user> erasures);

} // namespace caucus::node
