// Chooses the replica from which to recover a Raft group that lost its quorum.
#pragma once

#include "model/ids.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

namespace caucus::cluster {

/// The end of a stopped replica's Raft log. The default value means that the
/// replica is missing.
struct log_tail {
  log_index applied{};
  log_term applied_term{};
  /// The terms of the entries after `applied`. Any of them may have been
  /// acknowledged, because a client can learn of a commit before a follower
  /// does.
  std::vector<log_term> unapplied{};
  /// The database is known to be corrupt, or the replica to differ.
  bool is_damaged = false;

  [[nodiscard]] log_index last_index() const {
    return log_index{applied.value() + unapplied.size()};
  }
  /// `index` must be between `applied` and `last_index()`, inclusive.
  [[nodiscard]] log_term term_at(log_index index) const {
    return index == applied ? applied_term
                            : unapplied.at(index.value() - applied.value() - 1);
  }
};

/// Returns the position in `logs` of the log that would win an election (Raft,
/// 5.4.1). Only logs that contain every entry applied by any replica qualify.
/// Ties go to an undamaged replica, and then to the first log. Returns nullopt
/// if all logs are empty.
[[nodiscard]] std::optional<std::size_t>
find_newest_log(std::span<const log_tail> logs);

} // namespace caucus::cluster
