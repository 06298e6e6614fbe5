// Applies a Raft log to tables of which some rows are lost or outdated.
#pragma once

#include "model/log/log.hpp"
#include "storage/repair/repair.hpp"

#include <functional>
#include <vector>

namespace caucus::storage {

using log_sink = std::function<void(const std::vector<log_entry>&)>;
/// Passes the entries after the applied index to the sink, in order. May be
/// called more than once.
using log_reader = std::function<void(const log_sink&)>;

/// Applies the log's commands to a shard whose rows in `gaps` cannot be
/// trusted. Call `repair_shard_tables` first.
///
/// Messages keep their seqs if the commands whose outcome depended on those
/// rows have succeeded. Either way, an edit or deletion reaches only the
/// message that it was meant for. If that is not known, an edit is dropped, and
/// a deletion removes every message that it may have meant. `report` lists
/// both.
///
/// Does not change the applied index. Returns the entries, with no-ops in place
/// of the commands, which the caller must apply to advance it. Throws
/// std::runtime_error on disk errors.
[[nodiscard]] std::vector<log_entry>
replay_despite_gaps(const rocks_handles& handles, shard_id shard,
                    const row_gaps& gaps, const log_reader& read_log,
                    repair_report& report);

} // namespace caucus::storage
