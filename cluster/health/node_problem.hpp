// A problem that one node has detected, for `caucus admin status`.
#pragma once

#include "model/ids.hpp"
#include "support/version_marks.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace caucus {

/// Where a node's `--backup-to` is. The values are sent between nodes.
enum class backup_place : std::uint8_t {
  none = 0,
  own_disk = 1, // the disk of its data directory
  elsewhere = 2,
  last = elsewhere,
};

/// Create one with `make_problem` (checks.hpp). `caucus admin status` merges
/// problems with the same `text` into one warning, prefixed with the reporting
/// nodes. `text` must therefore contain no node name or counter.
struct node_problem {
  static constexpr version_number added_in = 4;

  /// What does not work, and why. If empty, the status only shows `advice`, and
  /// stays OK.
  std::string text{};
  std::string advice{}; // what the operator should do
  /// The node that a quarantine or corruption keeps out of the cluster.
  std::optional<node_id> quarantined{};
  bool is_critical = false;
  std::string check{}; // the name of the failing check

  static constexpr std::tuple added_fields{
    added_field{&node_problem::check, 5}};

  bool operator==(const node_problem&) const = default;
};

} // namespace caucus
