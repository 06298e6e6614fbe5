// Limits of reports. Apply reads the counts, so another value needs a
// `changed_limit`.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Bytes of a report's reason. Beyond: `bad_request`.
inline constexpr std::size_t report_reason_bytes_max = 1024;
/// Open reports of one person in one shard. Beyond: `too_large`.
inline constexpr std::size_t reports_per_reporter_max = 20;
/// Reports of one message. Further ones succeed, but are not stored.
inline constexpr std::size_t reports_per_message_max = 10;
/// Reports that `report.count` counts. Beyond: its answer has `more`.
inline constexpr std::size_t counted_reports_max = 9;
/// The reports of a message close when the newest one is this old.
inline constexpr std::chrono::days report_lifetime{90};
/// Reported messages of a shard whose age its leader checks at one
/// `upload_expiry_poll`. Beyond: the next poll goes on.
inline constexpr std::size_t report_scan_max = 20;

} // namespace caucus::limits
