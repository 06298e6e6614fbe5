// Writes the text of /metrics, in Prometheus' text format 0.0.4.
#include "apps/caucusd/metrics/metrics.hpp"

#include "auth/certificates.hpp"
#include "support/file.hpp"
#include "support/invariant.hpp"

#include <caf/telemetry/collector/prometheus.hpp>
#include <caf/telemetry/importer/process.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>

namespace caucus::node {

namespace {

/// How a histogram is shown. Each bucket is a series that Prometheus stores, so
/// those outside the useful range are merged.
struct histogram_scale {
  double divisor;
  std::size_t first_bucket;
  std::size_t last_bucket;
};

constexpr histogram_scale plain_counts{1, 0, 15};
constexpr histogram_scale ms_as_seconds{1e3, 0, 15}; // 1 ms to 33 s
constexpr histogram_scale us_as_seconds{1e6, 7, 24}; // 0.128 ms to 17 s
static_assert(us_as_seconds.last_bucket + 1 < power_histogram::bucket_count);

void describe_histogram(std::string& out, std::string_view name,
                        std::string_view help) {
  out += fmt::format("# HELP {0} {1}\n# TYPE {0} histogram\n", name, help);
}

/// `label`: `name="value"`, or empty. Reads each bucket once, so that the count
/// agrees with the buckets while other threads add values.
void append_buckets(std::string& out, std::string_view name,
                    const std::string& label, const power_histogram& histogram,
                    histogram_scale scale) {
  const auto scaled = [&scale](std::uint64_t value) {
    return static_cast<double>(value) / scale.divisor;
  };
  const auto bucket
    = fmt::format("{}_bucket{{{}{}le=", name, label, label.empty() ? "" : ",");
  auto to = std::back_inserter(out);
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < power_histogram::bucket_count; ++i) {
    count += histogram.bucket(i);
    if (i >= scale.first_bucket && i <= scale.last_bucket)
      fmt::format_to(to, "{}\"{}\"}} {}\n", bucket,
                     scaled(power_histogram::upper_bound(i)), count);
  }
  fmt::format_to(to, "{}\"+Inf\"}} {}\n", bucket, count);
  fmt::format_to(to, "{0}_sum{1} {2}\n{0}_count{1} {3}\n", name,
                 label.empty() ? label : '{' + label + '}',
                 scaled(histogram.sum()), count);
}

void append_histogram(std::string& out, std::string_view name,
                      std::string_view help, const power_histogram& histogram,
                      histogram_scale scale = plain_counts) {
  describe_histogram(out, name, help);
  append_buckets(out, name, {}, histogram, scale);
}

/// CAF 0.18 has two gauges named `_total`. It also gives each sample a time,
/// with which Prometheus would show a dead node's values for five more minutes.
std::string correct_caf_line(std::string line) {
  if (line == "# TYPE process_cpu_seconds_total gauge")
    return "# TYPE process_cpu_seconds_total counter";
  constexpr std::string_view misnamed = "caf_system_queued_messages_total";
  if (const auto at = line.find(misnamed); at != std::string::npos)
    line.replace(at, misnamed.size(), "caf_system_queued_messages");
  return line.starts_with('#') ? line : line.substr(0, line.rfind(' '));
}

} // namespace

void append_caf_metrics(std::string& out, caf::actor_system& sys) {
  caf::telemetry::importer::process importer{sys.metrics()};
  importer.update();
  caf::telemetry::collector::prometheus collector;
  const auto text = collector.collect_from(sys.metrics());
  std::istringstream lines{std::string{text.begin(), text.end()}};
  for (std::string line; std::getline(lines, line);)
    out += correct_caf_line(line) + '\n';
}

void append_token_metrics(std::string& out,
                          const auth::token_refusals& refusals) {
  std::vector<metric> numbers;
  for (std::size_t i = 0; i < auth::token_fault_names.size(); ++i)
    numbers.push_back(
      {"caucus_tokens_refused_total",
       "Tokens refused, by the claim that was wrong.",
       refusals.count(static_cast<auth::token_fault>(i)),
       fmt::format("{{reason=\"{}\"}}", auth::token_fault_names[i])});
  append_numbers(out, numbers);
}

void append_server_metrics(std::string& out, const net::server_counts& counts) {
  append_numbers(
    out,
    {{"caucus_connections", "Open connections.", counts.open},
     {"caucus_connections_accepted_total", "TCP connections accepted.",
      counts.accepted},
     {"caucus_connections_refused_total", "TCP connections beyond the limit.",
      counts.refused},
     {"caucus_connections_evicted_total",
      "Connections closed because the buffer budget ran out.", counts.evicted},
     {"caucus_client_buffer_bytes", "Bytes buffered or reserved for clients.",
      counts.buffered_bytes},
     {"caucus_client_buffer_max_bytes",
      "The budget for bytes buffered for clients.", counts.buffered_bytes_max},
     {"caucus_address_limited_total",
      "Connections and logins beyond an address's limits.", counts.limited},
     {"caucus_tls_handshakes_total", "TLS connections of clients.",
      counts.tls_handshakes},
     {"caucus_tls_failed_total", "TLS handshakes that failed.",
      counts.tls_failed},
     {"caucus_http_requests_total", "HTTP requests.", counts.http_requests},
     {"caucus_sessions_opened_total", "WebSocket sessions opened.",
      counts.upgrades},
     {"caucus_client_messages_in_total", "WebSocket messages received.",
      counts.messages_in},
     {"caucus_client_bytes_in_total", "Payload bytes received.",
      counts.bytes_in},
     {"caucus_client_frames_out_total", "Frames sent, before coalescing.",
      counts.frames_out},
     {"caucus_client_bytes_out_total", "Payload bytes sent.", counts.bytes_out},
     {"caucus_client_writes_total", "Socket writes.", counts.writes},
     {"caucus_write_queue_degraded_total",
      "Times a slow reader fell back to heads.", counts.degraded},
     {"caucus_write_queue_dropped_total",
      "Ephemeral frames that a slow reader missed.", counts.dropped}});
}

void append_transfer_metrics(std::string& out, const transfer_counts& counts) {
  append_numbers(
    out, {{"caucus_uploaded_bytes_total",
           "Bytes of uploads that this node has written to its disk.",
           counts.uploaded_bytes},
          {"caucus_downloaded_bytes_total",
           "Bytes that this node has read from the file store for clients.",
           counts.downloaded_bytes},
          {"caucus_transfer_failures_total",
           "Uploads and downloads that the disk or the file store has failed.",
           counts.failures}});
}

void append_frame_metrics(std::string& out, const frame_counts& counts) {
  append_numbers(
    out, {{"caucus_link_frames_received_total",
           "Frames and revocations for clients that came from other nodes.",
           counts.from_links},
          {"caucus_messages_stored_total",
           "Messages that this node has committed as a leader.",
           counts.messages_stored},
          {"caucus_sends_delayed_total",
           "Commands that waited because of overload.", counts.sends_delayed},
          {"caucus_stream_appends_total",
           "Appends to streamed messages that this node has committed.",
           counts.appends},
          {"caucus_streams_timed_out_total",
           "Streamed messages that this node closed for a silent writer.",
           counts.silent_streams},
          {"caucus_sends_refused_total",
           "Commands that got rate_limited because of overload.",
           counts.sends_refused},
          {"caucus_read_pauses_total",
           "Pauses in reading clients that ignore retry_after_ms.",
           counts.read_pauses},
          {"caucus_invariant_failures_total",
           "Failed assertions. Each one is a bug, or damaged data.",
           count_broken_invariants()}});
  append_histogram(out, "caucus_fan_out_delay_seconds",
                   "Time that a frame waited for its conversation's turn.",
                   counts.delay_ms, ms_as_seconds);
  append_histogram(out, "caucus_delivery_duration_seconds",
                   "Time from a send to each receiver's connection here.",
                   counts.delivery_ms, ms_as_seconds);
}

void append_command_metrics(std::string& out, const command_stats& stats) {
  constexpr std::string_view duration = "caucus_command_duration_seconds";
  describe_histogram(out, duration, "Time from a command to its answer.");
  std::vector<metric> errors;
  for (const auto& row : stats.rows()) {
    if (row.duration_us.count() == 0
        && row.name != frame::msg_send::declared.name)
      continue;
    const auto label = fmt::format("command=\"{}\"", row.name);
    append_buckets(out, duration, label, row.duration_us, us_as_seconds);
    // An alert sees the first error only if the series was 0 before it.
    for (std::size_t i = 0; i < row.errors.size(); ++i)
      if (const auto code = static_cast<errc>(i);
          row.errors[i] > 0 || is_server_error(code))
        errors.push_back(
          {"caucus_command_errors_total", "Commands that got an error.",
           row.errors[i],
           fmt::format("{{{},code=\"{}\"}}", label, to_string(code))});
  }
  append_numbers(out, errors);
}

void append_hook_metrics(std::string& out, const hook_post_counts& counts) {
  constexpr std::string_view name = "caucus_hook_posts_total";
  constexpr std::string_view help = "Posts to incoming hooks, by result.";
  append_numbers(out, {{name, help, counts.stored, "{result=\"stored\"}"},
                       {name, help, counts.refused, "{result=\"refused\"}"},
                       {name, help, counts.failed, "{result=\"failed\"}"}});
}

void append_push_metrics(std::string& out, const push_stats& stats) {
  append_numbers(
    out,
    {{"caucus_pushes_sent_total", "Push requests that the services accepted.",
      stats.sent},
     {"caucus_pushes_failed_total", "Push requests that failed.", stats.failed},
     {"caucus_pushes_given_up_total",
      "Pushes to a device that failed for good.", stats.dropped()},
     {"caucus_push_devices_gone_total",
      "Devices that their services no longer know.", stats.gone},
     {"caucus_pushes_waiting",
      "Pushes under way, or waiting for another attempt.", stats.waiting}});
}

void append_webhook_metrics(std::string& out, const webhook_counts& counts,
                            unix_ms now) {
  constexpr std::string_view failures = "caucus_webhook_failures_total";
  constexpr std::string_view help = "Failures of webhooks, by reason.";
  const unix_ms since = counts.caught_up_ms;
  const auto lag_ms = since == 0 ? 0 : std::max<unix_ms>(now - since, 0);
  append_numbers(out,
                 {{"caucus_webhook_events_total",
                   "Events that webhooks have accepted.", counts.events},
                  {failures, help, counts.refused, "{reason=\"refused\"}"},
                  {failures, help, counts.unanswered, "{reason=\"no_answer\"}"},
                  {failures, help, counts.expired, "{reason=\"events_lost\"}"},
                  {"caucus_webhook_lag_seconds",
                   "Time since the slowest webhook had all events.",
                   static_cast<std::uint64_t>(lag_ms / 1000)}});
}

void append_check_metrics(std::string& out, const check_counts& counts) {
  constexpr std::string_view name = "caucus_checks_total";
  constexpr std::string_view help = "Checks of messages, by result.";
  append_numbers(out, {{name, help, counts.allowed, "{result=\"allowed\"}"},
                       {name, help, counts.refused, "{result=\"refused\"}"},
                       {name, help, counts.replaced, "{result=\"replaced\"}"},
                       {name, help, counts.failed, "{result=\"failed\"}"}});
}

void append_job_metrics(std::string& out, const maintenance_counts& counts) {
  append_numbers(
    out,
    {{"caucus_jobs", "Unfinished long jobs of the replicas here.",
      counts.long_jobs},
     {"caucus_purge_pending_shards",
      "Shards whose purge has started, and has not ended on this node.",
      counts.purges_pending},
     {"caucus_purges_total", "Purges of this node's files.",
      counts.purges_done},
     {"caucus_purge_failures_total", "Purges of this node's files that failed.",
      counts.purges_failed},
     {"caucus_files_collected_total",
      "Deleted or expired files that this node took out of the file store.",
      counts.files_collected},
     {"caucus_file_delete_failures_total",
      "Deletes in the file store that failed.", counts.file_deletes_failed}});
}

void append_disk_metrics(std::string& out, const std::string& prefix,
                         const disk_stats& stats) {
  append_histogram(out, prefix + "_jobs_per_batch", "Jobs that shared a batch.",
                   stats.jobs_per_batch);
  append_histogram(out, prefix + "_entries_per_batch",
                   "Log entries that shared a batch.", stats.entries_per_batch);
  append_histogram(out, prefix + "_batch_duration_seconds",
                   "Time to write one batch.", stats.batch_us, us_as_seconds);
}

void certificate_gauges::read(const std::string& label,
                              const std::filesystem::path& file) {
  if (std::error_code ignored; !std::filesystem::is_regular_file(file, ignored))
    return;
  const auto expiry
    = auth::find_earliest_expiry(read_whole_file(file.string()));
  std::lock_guard guard{mutex_};
  if (expiry)
    expiries_[label] = std::max<unix_ms>(*expiry, 0);
}

void certificate_gauges::append(std::string& out) const {
  std::vector<metric> numbers;
  std::lock_guard guard{mutex_};
  for (const auto& [label, expiry_ms] : expiries_)
    numbers.push_back({"caucus_certificate_expiry_timestamp_seconds",
                       "When a certificate that is in use expires.",
                       static_cast<std::uint64_t>(expiry_ms / 1000),
                       fmt::format("{{certificate=\"{}\"}}", label)});
  append_numbers(out, numbers);
}

void cluster_gauges::update(const node_report& mine, const cluster_map& map) {
  std::uint64_t led = 0;
  std::uint64_t unsettled = 0;
  std::uint64_t lag = 0;
  for (const auto& one : mine.replicas) {
    led += one.leads ? 1 : 0;
    unsettled += one.leads && !one.settled ? 1 : 0;
    lag += one.commit.value() - one.applied.value();
  }
  std::lock_guard guard{mutex_};
  numbers_ = {
    {"caucus_map_version", "Version of the cluster's map here.", map.version},
    {"caucus_replicas", "Replicas on this node.", mine.replicas.size()},
    {"caucus_raft_groups_led", "Groups that are led here.", led},
    {"caucus_raft_groups_unsettled",
     "Groups led here whose replicas are not all where they shall be.",
     unsettled},
    {"caucus_apply_lag_entries",
     "Committed entries that replicas here have not applied.", lag}};
  peers_.clear();
  for (const auto& row : map.nodes)
    if (row.state != node_state::removed && row.node != mine.node)
      peers_.push_back(row.node);
}

void cluster_gauges::append(std::string& out, const link_table& links) const {
  std::lock_guard guard{mutex_};
  auto numbers = numbers_;
  for (const auto peer : peers_)
    numbers.push_back({"caucus_link_up", "Whether a peer can be reached.",
                       links.find(peer) ? 1U : 0U,
                       fmt::format("{{peer=\"{}\"}}", peer.value())});
  append_numbers(out, numbers);
}

} // namespace caucus::node
