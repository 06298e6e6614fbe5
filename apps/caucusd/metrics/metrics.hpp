// Formats /metrics in the Prometheus text format 0.0.4.
#pragma once

#include "actors/delivery/push/push_stats.hpp"
#include "actors/messages/cluster_messages.hpp"
#include "actors/services/disk_stats.hpp"
#include "actors/services/services.hpp"
#include "auth/token_rejections.hpp"
#include "net/socket/server_counters.hpp"
#include "support/metric.hpp"

#include <caf/actor_system.hpp>

#include <mutex>
#include <string>
#include <vector>

namespace caucus::node {

/// CAF's own metrics: actors, messages, memory, CPU.
void append_caf_metrics(std::string& out, caf::actor_system& sys);

/// The client port: connections, requests, bytes.
void append_server_metrics(std::string& out, const net::server_counts& counts);

/// Rejected tokens, by reason.
void append_token_metrics(std::string& out,
                          const auth::token_rejections& rejections);

void append_transfer_metrics(std::string& out, const transfer_counts& counts);
void append_frame_metrics(std::string& out, const frame_counts& counts);

/// Appends the metrics for each client command. Omits commands that have not
/// been used yet, except `msg.send`.
void append_command_metrics(std::string& out, const command_stats& stats);

void append_hook_metrics(std::string& out, const hook_post_counts& counts);

void append_push_metrics(std::string& out, const push_stats& stats);

void append_webhook_metrics(std::string& out, const webhook_counts& counts,
                            unix_ms now);

void append_backlog_metrics(std::string& out, const backlog_ages& backlogs,
                            const push_stats& pushes, unix_ms now);

void append_check_metrics(std::string& out, const check_counts& counts);

void append_job_metrics(std::string& out, const maintenance_counts& counts);

/// The batch statistics of one disk writer, as histograms named `<prefix>_...`.
void append_disk_metrics(std::string& out, const std::string& prefix,
                         const disk_stats& stats);

/// The traffic between nodes, and the round-trip time of each link that is up.
void append_link_metrics(std::string& out, const link_counts& sent,
                         const cluster::link_latencies& links);

/// The node's role in the cluster. Cached from its last status report to the
/// cluster controller, so /metrics never blocks on an actor. Thread safe.
class cluster_gauges {
public:
  void update(const node_report& mine, const cluster_map& map);

  /// Appends nothing before the first `update`. Peer reachability is read live
  /// from `links`.
  void append(std::string& out, const link_table& links) const;

private:
  mutable std::mutex mutex_;
  // guarded by mutex_
  std::vector<metric> numbers_;
  std::vector<node_id> peers_;
};

} // namespace caucus::node
