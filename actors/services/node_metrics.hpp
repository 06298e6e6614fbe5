// The counters and gauges that actors update for /metrics.
#pragma once

#include "actors/services/backlog_age.hpp"
#include "actors/services/command_stats.hpp"
#include "actors/services/power_histogram.hpp"
#include "actors/services/read_floor.hpp"
#include "model/time.hpp"

#include <array>
#include <atomic>

namespace caucus {

/// Webhook deliveries made by this node while it led the metadata Raft group,
/// whose leader delivers all webhooks.
struct webhook_counts {
  std::atomic<std::uint64_t> events{0}; // accepted by endpoints
  /// Failed requests: the endpoint rejected them, or did not respond.
  std::atomic<std::uint64_t> rejected{0};
  std::atomic<std::uint64_t> no_response{0};
  /// How often events expired before they could be delivered.
  std::atomic<std::uint64_t> expired{0};
  /// The last time that no webhook had a backlog. 0 if this node delivers no
  /// webhooks.
  std::atomic<unix_ms> caught_up_ms{0};
};

/// Outcomes of this node's moderation webhook calls.
struct check_counts {
  std::atomic<std::uint64_t> allowed{0};
  std::atomic<std::uint64_t> rejected{0};
  std::atomic<std::uint64_t> replaced{0};
  std::atomic<std::uint64_t> failed{0};
};

/// Outcomes of posts to incoming webhooks.
struct hook_post_counts {
  std::atomic<std::uint64_t> stored{0};
  std::atomic<std::uint64_t> rejected{0};
  std::atomic<std::uint64_t> failed{0}; // see `is_server_error`
};

/// Fan-out and backpressure metrics.
struct frame_counts {
  // Client events and token revocations received from other nodes.
  std::atomic<std::uint64_t> from_links{0};
  power_histogram delay_ms; // time in the fan-out queue
  /// Latency from the arrival of a `msg.send` until delivery, with one sample
  /// per recipient connection on this node.
  power_histogram delivery_ms;
  std::atomic<std::uint64_t> messages_stored{0}; // as a leader
  /// Commands that were delayed or rejected because of overload.
  std::atomic<std::uint64_t> sends_delayed{0};
  std::atomic<std::uint64_t> sends_rejected{0};
  /// How often socket reads were paused because a client ignored
  /// `retry_after_ms`.
  std::atomic<std::uint64_t> read_pauses{0};
  std::atomic<std::uint64_t> appends{0};
  std::atomic<std::uint64_t> silent_streams{0};
};

/// What this node has sent to other nodes.
struct link_counts {
  static constexpr std::size_t types = 400;

  std::array<std::atomic<std::uint64_t>, types> messages{}; // by wire id
  std::atomic<std::uint64_t> batches{0};
};

/// File upload and download metrics.
struct transfer_counts {
  std::atomic<std::uint64_t> uploaded_bytes{0};
  std::atomic<std::uint64_t> downloaded_bytes{0};
  struct outcomes {
    std::atomic<std::uint64_t> succeeded{0};
    std::atomic<std::uint64_t> failed{0}; // by the disk or the file store
  };
  outcomes uploads;
  outcomes downloads; // in pieces
};

/// The background work of this node.
struct maintenance_counts {
  std::atomic<std::uint64_t> long_jobs{0};      // unfinished jobs
  std::atomic<std::uint64_t> purges_pending{0}; // number of shards
  std::atomic<std::uint64_t> purges_done{0};
  std::atomic<std::uint64_t> purges_failed{0};
  std::atomic<std::uint64_t> scrubs_done{0};
  std::atomic<std::uint64_t> files_collected{0};
  std::atomic<std::uint64_t> file_deletes_failed{0};
};

/// The backlogs of background work. `push_stats` has the one for pushes.
struct backlog_ages {
  backlog_age apply;  // committed Raft log entries
  backlog_age outbox; // cross-shard updates
  backlog_age search;
  backlog_age jobs; // long jobs, account erasure, retention and file deletion
  backlog_age purge;
};

/// Only atomics, so that /metrics never waits for an actor.
struct node_metrics {
  read_counts histories;
  std::atomic<std::uint64_t> units_charged{0}; // total rate-limit cost charged
  /// HTTP requests that verify credentials, and their server errors.
  std::atomic<std::uint64_t> logins{0};
  std::atomic<std::uint64_t> login_errors{0};
  std::atomic<std::uint64_t> incomplete_searches{0};
  std::atomic<std::uint64_t> wrong_password_count{0};
  std::atomic<std::uint64_t> wrong_otp_count{0};
  frame_counts frames;
  link_counts links;
  command_stats commands;
  hook_post_counts hook_posts;
  webhook_counts webhooks;
  check_counts checks;
  transfer_counts transferred;
  maintenance_counts maintenance;
  backlog_ages backlogs;
  /// Refreshed every limits::store_sizes_interval.
  std::atomic<std::uint64_t> disk_free_bytes{0};
};

} // namespace caucus
