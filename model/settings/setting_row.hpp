// The server's settings, as the Raft group for cluster metadata stores them
// (docs/internals/decisions/0080-settings-and-options.md).
#pragma once

#include "model/accounts/session_cutoffs.hpp"
#include "support/version_marks.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// The value of one setting, in canonical form so that rows can be compared.
struct setting_row {
  static constexpr version_number added_in = 3;

  std::string name{};  // the option name without leading dashes
  std::string text{};  // canonical, and without secrets
  std::string files{}; // encrypted contents of the key files named in `text`

  bool operator==(const setting_row&) const = default;
};

/// The stored settings. A setting that is not in the list has its default
/// value.
using setting_rows = std::vector<setting_row>;

struct stored_settings {
  static constexpr version_number added_in = 3;

  setting_rows rows{};
  /// Settings for which the nodes of an rc.1 cluster had conflicting
  /// command-line options.
  std::vector<std::string> undecided{};
  /// True if the cluster has ever had several nodes. A node's command-line
  /// options that were ignored at that time must stay ignored after the cluster
  /// shrinks to one node or is restored.
  bool is_clustered = false;
  std::optional<session_cutoffs> cutoffs{};

  static constexpr std::tuple added_fields{
    added_field{&stored_settings::cutoffs, 6}};

  bool operator==(const stored_settings&) const = default;
};

/// The name under which the cluster metadata stores all server settings
/// (`stored_settings`).
inline constexpr std::string_view setting_server = "server";

} // namespace caucus
