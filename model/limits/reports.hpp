// Limits for message reports. The state machine reads the counts, so changing
// one requires a `changed_limit`.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Maximum size of a report's reason. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t report_reason_bytes_max = 1024;
/// Maximum open reports per reporter and shard. Exceeding the limit returns
/// `too_large`.
inline constexpr std::size_t reports_per_reporter_max = 20;
/// Maximum reports stored per message. Further reports succeed, but are
/// dropped.
inline constexpr std::size_t reports_per_message_max = 10;
/// `report.count` stops counting at this number, and sets `more`.
inline constexpr std::size_t counted_reports_max = 9;
/// A message's reports are closed when the latest report reaches this age.
inline constexpr std::chrono::days report_lifetime{90};
/// Reported messages per shard that are checked for expiry in each
/// `upload_expiry_poll`. The next poll continues the scan.
inline constexpr std::size_t report_scan_max = 20;

} // namespace caucus::limits
