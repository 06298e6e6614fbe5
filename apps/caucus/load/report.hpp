// The result of a load run, as a table or as JSON.
#pragma once

#include "apps/caucus/load/histogram.hpp"
#include "apps/caucus/load/load.hpp"
#include "apps/caucus/load/process_usage.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::cli {

/// CPU time and memory at the start and end of a period.
struct usage_span {
  process_usage begin;
  process_usage end;

  [[nodiscard]] double cpu_seconds() const {
    return end.cpu_seconds - begin.cpu_seconds;
  }
};

/// Counts for the whole run.
struct load_totals {
  std::uint64_t acked = 0;
  std::uint64_t delivered = 0; // to recipients
  std::uint64_t expected = 0;  // deliveries expected for acknowledged messages
  std::uint64_t heads = 0;     // `heads` events, sent to slow consumers
  std::uint64_t pending = 0;   // requests without a response
  std::size_t connections_lost = 0;
  std::map<std::string, std::uint64_t> errors{}; // by code
};

struct read_back_counts {
  std::uint64_t acknowledged = 0;
  std::uint64_t lost = 0;    // acknowledged, but not in the conversation
  std::uint64_t doubled = 0; // in the conversation more than once
  bool whole = true;         // whether all pages were read
};

/// Counts how often each sent message appears in the history, to detect losses
/// and duplicates.
class tally {
public:
  /// Each message's idempotency key (`cid`) is the prefix `run` followed by the
  /// message's number.
  tally(const std::string& run, std::vector<bool> acknowledged);

  /// Counts the messages in one `msg.history` response. Returns `before` for
  /// the next page, or 0 if this page has no message from this run.
  std::uint64_t take(std::string_view page);

  [[nodiscard]] read_back_counts counts() const;

private:
  std::string key_;
  std::vector<bool> acknowledged_;
  std::vector<std::uint32_t> found_;
};

/// One interval of the measurement period.
struct load_sample {
  double seconds = 0; // from the start to the end of the interval
  std::map<std::string, double> delivery; // see histogram::latencies
  process_usage server;                   // at the end of the interval
};

/// Latencies are in nanoseconds, from a request's scheduled send time. The
/// latencies, `acked` and `delivered` cover only the measurement period.
struct load_report {
  load_options options;
  double seconds = 0; // duration of the measurement
  histogram ack;      // latency from send to acknowledgement
  histogram delivery; // until a recipient received the message
  histogram errand;   // other requests; storm: reconnects
  std::uint64_t acked = 0;
  std::uint64_t delivered = 0;
  std::vector<load_sample> timeline;
  histogram recent_delivery; // since the last sample
  load_totals totals;
  std::optional<read_back_counts> found;
  usage_span own;
  // The server's CPU and memory usage. Zero unless `options.server` lists its
  // PIDs.
  usage_span server;
  usage_span connections; // while the connections were being opened
};

/// Runs one measurement (run.cpp) with options that `complete` has accepted. It
/// takes `seconds`, plus at most two minutes for each step before and after it.
/// Progress goes to stderr. Throws std::runtime_error if the run fails.
[[nodiscard]] load_report run_load(const load_options& options);

/// Whether the run passed: no connection was lost, no request failed or went
/// unanswered, and each acknowledged message was delivered once. A slow
/// consumer may miss messages if the node reported that with a `heads` event.
[[nodiscard]] bool good(const load_report& report);

/// Returns one object. Latencies are in microseconds.
[[nodiscard]] nlohmann::json to_json(const load_report& report);

/// The main figures of `to_json` for a terminal, rounded and with units.
[[nodiscard]] std::string to_table(const nlohmann::json& report);

} // namespace caucus::cli
