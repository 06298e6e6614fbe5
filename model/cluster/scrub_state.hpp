// The progress and the findings of a node's scrub, which verifies its data at
// rest.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "model/version.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// The values are stored on disk: never renumber them.
enum class scrub_phase : std::uint8_t {
  idle = 0,
  files = 1,    // the database's files
  shards = 2,   // each shard's rows, uploads and search index
  replicas = 3, // the comparison with other nodes
  last = replicas,
};

/// The running or the last scrub.
struct scrub_pass {
  static constexpr version_number added_in = 5;

  scrub_phase phase = scrub_phase::idle;
  /// The number of the last verified SST file, or the next shard. Never a key,
  /// because keys can contain text that a purge must remove.
  std::uint64_t position = 0;
  bool is_manual = false;
  std::vector<std::string> damaged_uploads{};
  std::vector<shard_id> equal_shards{};
  /// Findings that the other fields and the corruption record do not cover.
  std::vector<std::string> damage{};
  std::vector<std::string> unchecked{}; // what could not be checked, and why
};

/// Stored in the node's metadata under `fact_scrub`.
struct scrub_state {
  static constexpr version_number added_in = 5;

  scrub_pass pass{};
  /// When the last scrub ended, or else when the node first started.
  unix_ms finished_ms = 0;
  // The alarms. Each lasts until a scrub finds the same data intact.
  std::vector<std::string> damaged_uploads{};
  /// Shards whose local replica differs from a majority that agrees.
  std::vector<shard_id> outvoted{};
  /// Shards whose replicas differ, without such a majority.
  std::vector<shard_id> disputed{};
};

inline constexpr std::string_view fact_scrub = "scrub";

} // namespace caucus
