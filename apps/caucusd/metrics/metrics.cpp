// Formats /metrics in the Prometheus text format 0.0.4.
#include "apps/caucusd/metrics/metrics.hpp"

#include "support/invariant.hpp"

#include <caf/telemetry/collector/prometheus.hpp>
#include <caf/telemetry/importer/process.hpp>
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>

namespace caucus::node {

namespace {

/// A histogram's unit conversion and exported bucket range. Each bucket costs a
/// Prometheus series, so buckets outside the useful range are merged.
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

/// Appends a histogram's samples. `label` is empty or has the form
/// `name="value"`. Reads each bucket once, so that the count agrees with the
/// buckets while other threads add values.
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

/// Fixes a line of CAF 0.18's metrics. Two gauges end in `_total`, which is
/// reserved for counters. Timestamps are removed, because they make Prometheus
/// show a dead node's values for five minutes.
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
                          const auth::token_rejections& rejections) {
  std::vector<metric> numbers;
  for (std::size_t i = 0; i < auth::token_fault_names.size(); ++i)
    numbers.push_back(
      {"caucus_tokens_refused_total",
       "Rejected tokens, labelled by the JWT claim that was invalid.",
       rejections.count(static_cast<auth::token_fault>(i)),
       fmt::format("{{reason=\"{}\"}}", auth::token_fault_names[i])});
  append_numbers(out, numbers);
}

void append_server_metrics(std::string& out, const net::server_counts& counts) {
  append_numbers(
    out,
    {{"caucus_connections", "Open connections.", counts.open},
     {"caucus_connections_accepted_total", "TCP connections accepted.",
      counts.accepted},
     {"caucus_connections_refused_total",
      "TCP connections rejected because of the connection or file limit.",
      counts.rejected},
     {"caucus_connections_evicted_total",
      "Connections closed at the client buffer or connection limit.",
      counts.evicted},
     {"caucus_client_buffer_bytes", "Bytes buffered or reserved for clients.",
      counts.buffered_bytes},
     {"caucus_client_buffer_max_bytes",
      "Memory limit for client buffers, in bytes.", counts.buffered_bytes_max},
     {"caucus_address_limited_total",
      "Connections and logins rejected by per-IP limits.", counts.limited},
     {"caucus_tls_handshakes_total", "TLS handshakes with clients.",
      counts.tls_handshakes},
     {"caucus_tls_failed_total", "TLS handshakes that failed.",
      counts.tls_failed},
     {"caucus_http_requests_total", "HTTP requests.", counts.http_requests},
     {"caucus_sessions_opened_total", "WebSocket connections opened.",
      counts.upgrades},
     {"caucus_client_messages_in_total", "WebSocket messages received.",
      counts.messages_in},
     {"caucus_client_bytes_in_total", "Payload bytes received from clients.",
      counts.bytes_in},
     {"caucus_client_frames_out_total",
      "Frames sent to clients, counted before they are batched.",
      counts.frames_out},
     {"caucus_client_bytes_out_total", "Payload bytes sent to clients.",
      counts.bytes_out},
     {"caucus_client_writes_total", "Socket writes.", counts.writes},
     {"caucus_write_queue_degraded_total",
      "Times that a slow client was sent only each conversation's latest seq "
      "instead of its events.",
      counts.degraded},
     {"caucus_write_queue_dropped_total",
      "Ephemeral frames, such as typing indicators, dropped for slow clients.",
      counts.dropped}});
}

void append_transfer_metrics(std::string& out, const transfer_counts& counts) {
  append_numbers(
    out,
    {{"caucus_uploaded_bytes_total",
      "Uploaded bytes written to this node's disk.", counts.uploaded_bytes},
     {"caucus_downloaded_bytes_total",
      "Bytes that this node has read from the file store for clients.",
      counts.downloaded_bytes},
     {"caucus_transfer_failures_total",
      "Uploads and downloads that failed because of a disk or file store "
      "error.",
      counts.uploads.failed + counts.downloads.failed}});
}

void append_frame_metrics(std::string& out, const frame_counts& counts) {
  append_numbers(
    out,
    {{"caucus_link_frames_received_total",
      "Frames for clients, and access revocations, received from other nodes.",
      counts.from_links},
     {"caucus_messages_stored_total",
      "Messages that this node has committed as a leader.",
      counts.messages_stored},
     {"caucus_sends_delayed_total", "Commands delayed because of overload.",
      counts.sends_delayed},
     {"caucus_stream_appends_total",
      "Appends to streamed messages that this node has committed.",
      counts.appends},
     {"caucus_streams_timed_out_total",
      "Streamed messages closed because the sender stopped appending.",
      counts.silent_streams},
     {"caucus_sends_refused_total",
      "Commands rejected with rate_limited because of overload.",
      counts.sends_rejected},
     {"caucus_read_pauses_total",
      "Times that the node paused reading from a client that ignored "
      "retry_after_ms.",
      counts.read_pauses},
     {"caucus_invariant_failures_total",
      "Failed assertions. Each one is a bug, or damaged data.",
      count_broken_invariants()}});
  append_histogram(out, "caucus_fan_out_delay_seconds",
                   "Time that a frame spent in the fan-out queue.",
                   counts.delay_ms, ms_as_seconds);
  append_histogram(
    out, "caucus_delivery_duration_seconds",
    "Time from when a message is sent until it reaches each recipient's "
    "connection on this node.",
    counts.delivery_ms, ms_as_seconds);
}

void append_command_metrics(std::string& out, const command_stats& stats) {
  constexpr std::string_view duration = "caucus_command_duration_seconds";
  describe_histogram(out, duration, "Latency from a command to its response.");
  std::vector<metric> errors;
  for (const auto& row : stats.rows()) {
    if (row.duration_us.count() == 0
        && row.name != frame::msg_send::declared.name)
      continue;
    const auto label = fmt::format("command=\"{}\"", row.name);
    append_buckets(out, duration, label, row.duration_us, us_as_seconds);
    // Export the server error counters even at 0, or alerts would miss the
    // first increase.
    for (std::size_t i = 0; i < row.errors.size(); ++i)
      if (const auto code = static_cast<errc>(i);
          row.errors[i] > 0 || is_server_error(code))
        errors.push_back(
          {"caucus_command_errors_total",
           "Commands that failed, by operation and error code.", row.errors[i],
           fmt::format("{{{},code=\"{}\"}}", label, to_string(code))});
  }
  append_numbers(out, errors);
}

void append_hook_metrics(std::string& out, const hook_post_counts& counts) {
  constexpr std::string_view name = "caucus_hook_posts_total";
  constexpr std::string_view help = "Requests to incoming webhooks, by result.";
  append_numbers(out, {{name, help, counts.stored, "{result=\"stored\"}"},
                       {name, help, counts.rejected, "{result=\"refused\"}"},
                       {name, help, counts.failed, "{result=\"failed\"}"}});
}

void append_push_metrics(std::string& out, const push_stats& stats) {
  append_numbers(
    out,
    {{"caucus_pushes_sent_total", "Push requests accepted by push services.",
      stats.sent},
     {"caucus_pushes_failed_total", "Push requests that failed.", stats.failed},
     {"caucus_pushes_given_up_total",
      "Push notifications that failed permanently.", stats.dropped()},
     {"caucus_push_devices_gone_total",
      "Devices that a push service reported as unregistered.", stats.gone},
     {"caucus_pushes_waiting",
      "Push notifications in flight or waiting for a retry.", stats.waiting}});
}

void append_webhook_metrics(std::string& out, const webhook_counts& counts,
                            unix_ms now) {
  constexpr std::string_view failures = "caucus_webhook_failures_total";
  constexpr std::string_view help = "Webhook failures, by reason.";
  const unix_ms since = counts.caught_up_ms;
  const auto lag_ms = since == 0 ? 0 : std::max<unix_ms>(now - since, 0);
  append_numbers(
    out, {{"caucus_webhook_events_total", "Events that webhooks have accepted.",
           counts.events},
          {failures, help, counts.rejected, "{reason=\"refused\"}"},
          {failures, help, counts.no_response, "{reason=\"no_answer\"}"},
          {failures, help, counts.expired, "{reason=\"events_lost\"}"},
          {"caucus_webhook_lag_seconds",
           "Time since the slowest webhook was last up to date.",
           static_cast<std::uint64_t>(lag_ms / 1000)}});
}

void append_backlog_metrics(std::string& out, const backlog_ages& backlogs,
                            const push_stats& pushes, unix_ms now) {
  const auto age = [now](std::string_view name, const backlog_age& backlog) {
    return metric{"caucus_backlog_age_seconds",
                  "Time since a background worker had last caught up.",
                  static_cast<std::uint64_t>(backlog.age_ms(now) / 1000),
                  fmt::format("{{backlog=\"{}\"}}", name)};
  };
  append_numbers(out,
                 {age("apply", backlogs.apply), age("outbox", backlogs.outbox),
                  age("push", pushes.backlog), age("search", backlogs.search),
                  age("jobs", backlogs.jobs), age("purge", backlogs.purge)});
}

void append_check_metrics(std::string& out, const check_counts& counts) {
  constexpr std::string_view name = "caucus_checks_total";
  constexpr std::string_view help
    = "Messages submitted to moderation webhooks, by result.";
  append_numbers(out, {{name, help, counts.allowed, "{result=\"allowed\"}"},
                       {name, help, counts.rejected, "{result=\"refused\"}"},
                       {name, help, counts.replaced, "{result=\"replaced\"}"},
                       {name, help, counts.failed, "{result=\"failed\"}"}});
}

void append_job_metrics(std::string& out, const maintenance_counts& counts) {
  append_numbers(
    out,
    {{"caucus_jobs", "Unfinished background jobs in this node's replicas.",
      counts.long_jobs},
     {"caucus_purge_pending_shards",
      "Shards with an unfinished purge of deleted data on this node.",
      counts.purges_pending},
     {"caucus_purges_total", "Completed purges of deleted data on this node.",
      counts.purges_done},
     {"caucus_purge_failures_total",
      "Failed purges of deleted data on this node.", counts.purges_failed},
     {"caucus_scrubs_total", "Completed scrubs of this node's data.",
      counts.scrubs_done},
     {"caucus_files_collected_total",
      "Deleted or expired files that this node removed from the file store.",
      counts.files_collected},
     {"caucus_file_delete_failures_total",
      "Failed delete requests to the file store.",
      counts.file_deletes_failed}});
}

void append_disk_metrics(std::string& out, const std::string& prefix,
                         const disk_stats& stats) {
  append_histogram(out, prefix + "_jobs_per_batch", "Write jobs per batch.",
                   stats.jobs_per_batch);
  append_histogram(out, prefix + "_entries_per_batch",
                   "Raft log entries per batch.", stats.entries_per_batch);
  append_histogram(out, prefix + "_batch_duration_seconds",
                   "Time to write one batch.", stats.batch_us, us_as_seconds);
}

void append_link_metrics(std::string& out, const link_counts& sent,
                         const cluster::link_latencies& links) {
  std::vector<metric> numbers{{"caucus_link_batches_sent_total",
                               "Batches of messages sent to other nodes.",
                               sent.batches}};
  for (caf::type_id_t type = 0; type < link_counts::types; ++type)
    if (const std::uint64_t count = sent.messages[type]; count > 0)
      numbers.push_back({"caucus_link_messages_sent_total",
                         "Messages sent to other nodes.", count,
                         fmt::format("{{type=\"{}\"}}",
                                     to_string(caf::query_type_name(type)))});
  append_numbers(out, numbers);
  constexpr std::string_view name = "caucus_link_round_trip_seconds";
  out += fmt::format("# HELP {0} Median round-trip time to a peer.\n"
                     "# TYPE {0} gauge\n",
                     name);
  for (const auto& [peer, link] : links)
    if (link.is_up)
      out += fmt::format("{}{{peer=\"{}\"}} {}\n", name, peer.value(),
                         static_cast<double>(link.round_trip_us) / 1e6);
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
  numbers_
    = {{"caucus_map_version", "Version of the cluster map on this node.",
        map.version},
       {"caucus_replicas", "Replicas on this node.", mine.replicas.size()},
       {"caucus_raft_groups_led", "Raft groups that this node leads.", led},
       {"caucus_raft_groups_unsettled",
        "Raft groups led by this node that are still rebalancing.", unsettled},
       {"caucus_apply_lag_entries",
        "Committed Raft log entries that this node has not applied yet.", lag}};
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
