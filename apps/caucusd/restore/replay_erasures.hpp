// Removes people from a restored store, before a node serves it.
#pragma once

#include "model/log/removal_commands.hpp"
#include "storage/restore/offline_store.hpp"

#include <span>

namespace caucus::node {

/// Applies the erasures, and runs their sweeps to the end. Blocks, and does not
/// sync. Throws if a write or a command fails.
///
/// Takes the sequencer's horizon, and returns the next one.
[[nodiscard]] unix_ms replay_erasures(storage::offline_store& store,
                                      node_id self, unix_ms horizon_ms,
                                      std::span<const remove_user> erasures);

} // namespace caucus::node
