// Limits for abuse reports about messages. Changing a limit that the state
// machine enforces requires a new cluster version (see `changed_limit`).
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

/// Maximum size of an abuse report's reason. Exceeding the limit returns
/// `bad_request`.
inline constexpr std::size_t report_reason_bytes_max = 1024;
/// Maximum open abuse reports per reporter and shard. Exceeding the limit
/// returns `too_large`.
inline constexpr std::size_t reports_per_reporter_max = 20;
/// Maximum abuse reports stored per message. Further reports succeed, but are
/// dropped.
inline constexpr std::size_t reports_per_message_max = 10;
/// `report.count` stops counting abuse reports at this number, and sets `more`
/// in its response.
inline constexpr std::size_t counted_reports_max = 9;
/// A message's abuse reports are closed when the latest report reaches this
/// age.
inline constexpr std::chrono::days report_lifetime{90};
/// How many reported messages per shard are checked for expired abuse reports
/// in each poll (`upload_expiry_poll`). The next poll continues the scan.
inline constexpr std::size_t report_scan_max = 20;

} // namespace caucus::limits
