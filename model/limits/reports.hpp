// Limits of reports. Apply reads the counts, so another value needs a
// `changed_limit`.
#pragma once

#include <cstddef>

namespace caucus::limits {

/// Bytes of a report's reason. Beyond: `bad_request`.
inline constexpr std::size_t report_reason_bytes_max = 1024;
/// Open reports of one person in one shard. Beyond: `too_large`.
inline constexpr std::size_t reports_per_reporter_max = 20;
/// Reports of one message. Further ones succeed, but are not stored.
inline constexpr std::size_t reports_per_message_max = 10;

} // namespace caucus::limits
