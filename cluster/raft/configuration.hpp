// Encodes Raft configurations (membership lists) for `change` entries, and
// tracks the configurations in the log.
#pragma once

#include "model/ids.hpp"

#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::replication {

/// A Raft group member: a voter, or a standby that only replicates the log.
struct member {
  replica_id id;
  bool voter = true;
};

/// Encodes the members as the payload of a Raft configuration change entry.
[[nodiscard]] std::string encode_configuration(const std::vector<member>& who);

/// Decodes the payload of a Raft configuration change entry. Returns nullopt if
/// it is malformed.
[[nodiscard]] std::optional<std::vector<member>>
decode_configuration(std::string_view bytes);

/// The configurations in the Raft log. A configuration takes effect as soon as
/// it is appended (Ongaro, 4.1). A snapshot must contain the newest applied
/// configuration.
class configuration_history {
public:
  struct item {
    log_index index; // 0 if there is no configuration yet
    std::string bytes;
    std::vector<member> members;
  };

  /// Resets the history to one configuration, which counts as applied.
  void restart(log_index index, std::string_view bytes);

  /// Call this when a configuration change is appended to the log. Aborts on
  /// malformed bytes, because they were validated on receipt.
  void append(log_index index, std::string_view bytes);

  /// Call it when the log was truncated: entries from `from` on are gone.
  void truncate(log_index from);

  /// Call it when all entries up to `index` have been applied.
  void apply(log_index index);

  [[nodiscard]] const item& applied() const noexcept { return items_.front(); }
  [[nodiscard]] const item& newest() const noexcept { return items_.back(); }

private:
  std::deque<item> items_{item{}}; // sorted by index; never empty
};

} // namespace caucus::replication
