// Writes the text of /metrics, in Prometheus' text format 0.0.4.
#include "node/metrics.hpp"

#include <caf/telemetry/collector/prometheus.hpp>
#include <caf/telemetry/importer/process.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <iterator>

namespace caucus::node {

namespace {

/// Divides the values by `unit`.
void append_histogram(std::string& out, const std::string& name,
                      std::string_view help, const power_histogram& histogram,
                      double unit = 1) {
  const auto scaled
    = [unit](std::uint64_t value) { return static_cast<double>(value) / unit; };
  auto to = std::back_inserter(out);
  fmt::format_to(to, "# HELP {0} {1}\n# TYPE {0} histogram\n", name, help);
  std::uint64_t below = 0;
  for (std::size_t i = 0; i + 1 < power_histogram::bucket_count; ++i) {
    below += histogram.bucket(i);
    fmt::format_to(to, "{}_bucket{{le=\"{}\"}} {}\n", name,
                   scaled(power_histogram::upper_bound(i)), below);
  }
  fmt::format_to(to,
                 "{0}_bucket{{le=\"+Inf\"}} {1}\n{0}_sum {2}\n{0}_count {1}\n",
                 name, histogram.count(), scaled(histogram.sum()));
}

} // namespace

void append_caf_metrics(std::string& out, caf::actor_system& sys) {
  caf::telemetry::importer::process importer{sys.metrics()};
  importer.update();
  caf::telemetry::collector::prometheus collector;
  const auto text = collector.collect_from(sys.metrics());
  out.append(text.begin(), text.end());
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
           counts.sends_refused}});
  append_histogram(out, "caucus_fan_out_delay_seconds",
                   "Time that a frame waited for its conversation's turn.",
                   counts.delay_ms, 1000);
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

void append_job_metrics(std::string& out, const job_board& board) {
  const auto seen = board.get();
  std::uint64_t jobs = 0;
  for (const auto& job : seen.jobs)
    jobs += 1 + job.waiting;
  append_numbers(
    out,
    {{"caucus_jobs", "Unfinished long jobs of the replicas here.", jobs},
     {"caucus_purge_pending_shards",
      "Shards whose purge has started, and has not ended on this node.",
      seen.purging()},
     {"caucus_purges_total", "Purges of this node's files.", board.purges_done},
     {"caucus_purge_failures_total", "Purges of this node's files that failed.",
      board.purges_failed},
     {"caucus_files_collected_total",
      "Deleted or expired files that this node took out of the file store.",
      board.files_collected},
     {"caucus_file_delete_failures_total",
      "Deletes in the file store that failed.", board.file_deletes_failed}});
}

void append_disk_metrics(std::string& out, const std::string& prefix,
                         const disk_stats& stats) {
  append_histogram(out, prefix + "_jobs_per_batch", "Jobs that shared a batch.",
                   stats.jobs_per_batch);
  append_histogram(out, prefix + "_entries_per_batch",
                   "Log entries that shared a batch.", stats.entries_per_batch);
  append_histogram(out, prefix + "_batch_microseconds",
                   "Time to write one batch.", stats.batch_us);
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
    {"caucus_groups_led", "Groups that are led here.", led},
    {"caucus_groups_unsettled",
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
