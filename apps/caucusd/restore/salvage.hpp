// Copies what is readable from a node's corrupt database.
#pragma once

#include "storage/repair/repair.hpp"

#include <filesystem>

namespace caucus::node {

/// Whether the database has all synced writes, valid checksums and complete
/// Raft logs. Read-only. Takes the data directory's lock itself.
[[nodiscard]] bool passes_store_checks(const std::filesystem::path& data);

struct salvaged_node {
  storage::repair_report report{};
  bool is_alone = true; // the surviving data indicates a single-node cluster
  bool has_started = false;
};

/// Writes the readable parts of the database in `data` to the new data
/// directory `fresh`, and rebuilds the node's identity and Raft metadata there.
/// The caller must hold the lock of `data`. Throws std::runtime_error.
[[nodiscard]] salvaged_node salvage_node(const std::filesystem::path& data,
                                         const std::filesystem::path& fresh,
                                         storage::gap_handling gaps);

} // namespace caucus::node
