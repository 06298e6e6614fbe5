// Chooses the replica from which a Raft group goes on without its majority.
#pragma once

#include "model/ids.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <vector>

namespace caucus::cluster {

/// The end of a stopped replica's log. The default is no copy at all.
struct log_tail {
  log_index applied{};
  log_term applied_term{};
  /// The terms of the entries after `applied`. A follower learns of a commit
  /// after the client, so any of them may have been confirmed.
  std::vector<log_term> unapplied{};

  [[nodiscard]] log_index last_index() const {
    return log_index{applied.value() + unapplied.size()};
  }
  /// `index` must be from `applied` to `last_index`.
  [[nodiscard]] log_term term_at(log_index index) const {
    return index == applied ? applied_term
                            : unapplied.at(index.value() - applied.value() - 1);
  }
};

/// Returns the position of the log that would win an election (Raft, 5.4.1),
/// among those that have every entry that any replica has applied. The first
/// of equal logs wins. Empty: no log has an entry.
[[nodiscard]] std::optional<std::size_t>
find_newest_log(std::span<const log_tail> logs);

} // namespace caucus::cluster
