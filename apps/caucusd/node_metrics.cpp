// Collects /metrics from the node's components.
#include "apps/caucusd/clock.hpp"
#include "apps/caucusd/data_directory/disk_space.hpp"
#include "apps/caucusd/node.hpp"
#include "apps/caucusd/release.hpp"
#include "model/limits.hpp"

#include <fmt/format.h>

namespace caucus::node {

namespace {

void append_search_metrics(std::string& out, const search::node_index& index) {
  append_numbers(
    out,
    {{"caucus_search_shards_behind",
      "Shards whose search index is not up to date.", index.shards_behind()},
     {"caucus_search_index_failures_total",
      "Search indexes that were deleted after an error.", index.failures()}});
}

/// Adds a sample for each node on which `check` fails, or a single 0.
void add_check_metrics(std::vector<metric>& numbers,
                       const cluster::health_check& check,
                       const cluster::health_report& report) {
  const auto add = [&](const cluster::failing_check& one, bool is_failing) {
    numbers.push_back(
      {"caucus_health_check", "Whether a health check fails.", is_failing,
       fmt::format(R"({{check="{}",severity="{}",node="{}"}})", one.name,
                   to_string(one.severity),
                   one.node ? std::to_string(one.node->value()) : "")});
  };
  const auto before = numbers.size();
  for (const auto& failing : report.checks)
    if (failing.name == check.name)
      add(failing, true);
  if (numbers.size() == before)
    add({check.name, check.severity}, false);
}

std::string format_health_metrics(const cluster::health_report& report) {
  std::vector<metric> numbers{
    {"caucus_health",
     "Cluster health, as in `caucus admin status`. 0: ok, 1: warning, 2: "
     "critical.",
     static_cast<std::uint64_t>(report.level)},
    {"caucus_survivable_node_failures",
     "Number of further node failures that the cluster can tolerate.",
     report.survives.nodes}};
  if (report.survives.zones)
    numbers.push_back(
      {"caucus_survivable_zone_failures",
       "Number of further zone failures that the cluster can tolerate.",
       *report.survives.zones});
  for (const auto& check : cluster::check_table::rows)
    add_check_metrics(numbers, check, report);
  std::string out;
  append_numbers(out, numbers);
  return out;
}

void append_certificate_metrics(std::string& out,
                                const certificate_watch::certificates& loaded) {
  std::vector<metric> numbers;
  for (const auto& [label, certificate] : loaded)
    numbers.push_back(
      {"caucus_certificate_expiry_timestamp_seconds",
       "Expiry time of a loaded certificate, in Unix time.",
       static_cast<std::uint64_t>(
         std::max<unix_ms>(certificate.earliest_expiry_ms, 0) / 1000),
       fmt::format("{{certificate=\"{}\"}}", label)});
  append_numbers(out, numbers);
}

void append_backup_metrics(std::string& out, const backup_status& status,
                           std::chrono::seconds interval) {
  append_numbers(
    out,
    {{"caucus_last_backup_timestamp_seconds",
      "Start time of the latest complete backup known to this node.",
      static_cast<std::uint64_t>(status.last_ms / 1000)},
     {"caucus_backup_interval_seconds",
      "Time between scheduled backups, or 0 if this node has no --backup-to.",
      static_cast<std::uint64_t>(status.is_on ? interval.count() : 0)},
     {"caucus_backup_failures_total",
      "Failures to write a backup or to prune old backups on this node.",
      status.failures},
     {"caucus_backup_sent_bytes_total",
      "Bytes that this node has written to backups.", status.sent_bytes}});
}

} // namespace

void node::start_metrics() {
  started_ms_ = now_ms();
  const auto measure = [dir = options_.data, db = db_.get(),
                        services = services_] {
    auto out = db->sizes();
    if (const auto space = measure_disk(dir, *db)) {
      services->metrics.disk_free_bytes = space->free;
      append_numbers(
        out, {{"caucus_disk_free_bytes",
               "Free space on the data directory's file system.", space->free},
              {"caucus_disk_size_bytes",
               "Size of the data directory's file system.", space->size}});
    }
    return out;
  };
  store_sizes_.emplace(measure, limits::store_sizes_interval);
}

certificate_watch::certificates node::loaded_certificates() const {
  auto all = client_certificate_.get();
  all.merge(cluster_certificate_.get());
  return all;
}

cluster::node_measurements node::measure_health() const {
  const auto counts = server_->counts();
  cluster::node_measurements measured;
  measured.errors["connect"] = {counts.accepted, counts.rejected};
  measured.connections = counts.open;
  measured.connections_max = options_.sizes.files.connections;
  measured.last_backup_ms = started_ms_; // counts until the first backup
  measured.backup_interval = options_.backup.rules.interval;
  for (const auto& [label, certificate] : loaded_certificates())
    measured.certificates.push_back(certificate.loaded);
  return measured;
}

void node::connect_metrics(environment& outside) {
  outside.measure = [this] { return measure_health(); };
  outside.metrics = [this] { return metrics_text(); };
  outside.count_connections
    = [this] { return static_cast<std::uint32_t>(server_->counts().open); };
  outside.on_report = [this](const node_report& mine, const cluster_map& map) {
    gauges_.update(mine, map);
  };
  outside.on_health = [this](const cluster::health_report& report) {
    health_metrics_.set(format_health_metrics(report));
    destinations_.refresh(std::chrono::steady_clock::now().time_since_epoch()
                          / std::chrono::milliseconds{1});
  };
}

void node::append_identity(std::string& out) const {
  append_numbers(
    out, {{"caucus_build_info", "The version of this binary.", 1,
           fmt::format(R"({{version="{}"}})", release_version())},
          {"caucus_node_info", "The node id and cluster id.", 1,
           fmt::format(R"({{node="{}",cluster_id="{:x}"}})", number(),
                       identity_.cluster.value())},
          {"caucus_cluster_version", "The active cluster version.",
           services_->settings.cluster_version()},
          {"caucus_supported_cluster_version",
           "The highest cluster version that this binary supports.",
           services_->settings.program.highest},
          {"process_start_time_seconds", "When the node started, in Unix time.",
           static_cast<std::uint64_t>(started_ms_ / 1000)}});
}

void node::append_state(std::string& out) const {
  append_numbers(
    out,
    {{"caucus_ready_shards", "Shards with a known leader.",
      services_->status.shards_ready},
     {"caucus_writes_refused",
      "Whether client writes are rejected because free disk space is below "
      "--min-free.",
      services_->status.space_level != disk_space_level::enough},
     {"caucus_oldest_pending_write_seconds",
      "Age of the oldest unfinished disk write, or 0 if there is none.",
      static_cast<std::uint64_t>(services_->status.pending_write_ms / 1000)},
     {"caucus_disk_min_free_bytes", "The value of --min-free.", min_free_},
     {"caucus_connections_max", "Maximum number of open connections.",
      options_.sizes.files.connections},
     {"caucus_file_store_failing",
      "Whether the last check of the file store found a problem.",
      !services_->file_store->view()->report.problem.empty()},
     {"caucus_histories_read_here_total",
      "History requests served from a local replica.",
      services_->metrics.histories.here},
     {"caucus_histories_passed_total",
      "History requests forwarded to the shard leader.",
      services_->metrics.histories.passed},
     {"caucus_service_commands_total",
      "Routine backend requests (reading and sending messages), which the "
      "audit log omits.",
      services_->audit.ordinary},
     {"caucus_wrong_passwords_total", "Attempts with an incorrect password.",
      services_->metrics.wrong_password_count},
     {"caucus_wrong_otps_total", "Rejected 2FA codes and recovery codes.",
      services_->metrics.wrong_otp_count},
     {"caucus_work_units_total", "Rate-limit cost units charged to clients.",
      services_->metrics.units_charged}});
}

std::string node::metrics_text() {
  std::string out;
  append_identity(out);
  append_state(out);
  out += health_metrics_.get();
  append_certificate_metrics(out, loaded_certificates());
  append_backup_metrics(out, services_->status.backups.get(),
                        options_.backup.rules.interval);
  append_command_metrics(out, services_->metrics.commands);
  append_hook_metrics(out, services_->metrics.hook_posts);
  if (services_->settings.get().has_search)
    append_search_metrics(out, core_->index());
  append_token_metrics(out, *core_->stats().rejections);
  append_frame_metrics(out, services_->metrics.frames);
  append_transfer_metrics(out, services_->metrics.transferred);
  append_push_metrics(out, *core_->stats().pushes);
  append_webhook_metrics(out, services_->metrics.webhooks, services_->now());
  append_backlog_metrics(out, services_->metrics.backlogs,
                         *core_->stats().pushes, services_->now());
  append_check_metrics(out, services_->metrics.checks);
  append_job_metrics(out, services_->metrics.maintenance);
  gauges_.append(out, services_->actors.links);
  append_link_metrics(out, services_->metrics.links,
                      services_->status.link_latencies.get());
  append_server_metrics(out, server_->counts());
  append_disk_metrics(out, "caucus_log_writer", *core_->stats().log);
  disk_stats appliers;
  for (const auto& one : core_->stats().appliers)
    appliers.merge_histograms(*one);
  append_disk_metrics(out, "caucus_applier", appliers);
  out += store_sizes_->get();
  out += db_->counters();
  append_caf_metrics(out, *system_);
  return out;
}

} // namespace caucus::node
