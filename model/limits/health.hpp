// The thresholds of the health checks in cluster/health/node_checker.cpp. The
// table in cluster/health/checks.hpp says how long each condition must last.
#pragma once

#include <chrono>

namespace caucus::limits {

/// How often a node reads its counters, and looks for renewed certificates.
inline constexpr std::chrono::seconds health_sample_interval{2};
/// A symptom ends once no sample has shown it for this long.
inline constexpr std::chrono::seconds symptom_gap{25};
/// Rare requests show a symptom once this many samples in a row have had only
/// failures, at most `symptom_memory` apart. It ends with the first success, or
/// after `symptom_intervals` of their usual intervals without a failure.
inline constexpr unsigned symptom_failures = 3;
inline constexpr std::chrono::hours symptom_memory{1};
inline constexpr int symptom_intervals = 3;
/// A thread that makes no progress for this long is hanging.
inline constexpr std::chrono::seconds hang_time{30};
/// The share of failed requests in a sample that is a symptom. It is below one
/// shard's share.
inline constexpr unsigned failed_percent = 1;
/// The same for requests that succeed, but are slow or incomplete.
inline constexpr unsigned degraded_percent = 10;
/// A send or a fan-out that takes longer is slow. For fan-out, this is rounded
/// up to the next bucket of its histogram.
inline constexpr std::chrono::seconds slow_request{1};

/// The warning begins this long before a certificate expires, but only in the
/// last part of its lifetime. ACME clients renew a short-lived certificate with
/// a third or half of its lifetime left, which must raise no warning.
inline constexpr std::chrono::days certificate_notice{14};
inline constexpr int certificate_notice_divisor = 4;

inline constexpr unsigned many_connections_percent = 80;
inline constexpr std::chrono::minutes webhook_lag_max{15};
/// With a longer `--backup-interval`, two intervals apply instead.
inline constexpr std::chrono::hours backup_age_max{26};

} // namespace caucus::limits
