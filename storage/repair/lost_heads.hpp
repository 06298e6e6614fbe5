// Finds the latest seq of the conversations whose own row is lost.
#pragma once

#include "storage/format/keys.hpp"
#include "storage/repair/lossy_replay.hpp"

#include <map>

namespace caucus::storage {

struct lost_head {
  message_seq at_least{};
  bool is_exact = false;
};

/// Covers the conversations whose row is in `gaps`. The event feed has the
/// exact seq, if it is intact and reaches back far enough. Otherwise the read
/// receipts and message ids in the log give a lower bound.
[[nodiscard]] std::map<conv_id, lost_head>
find_lost_heads(const rocks_handles& handles, const data_keys& keys,
                const row_gaps& gaps, const log_reader& read_log);

} // namespace caucus::storage
