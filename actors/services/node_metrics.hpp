// The numbers that actors count for /metrics.
#pragma once

#include "actors/services/command_stats.hpp"
#include "actors/services/power_histogram.hpp"
#include "actors/services/read_floor.hpp"
#include "model/time.hpp"

#include <atomic>

namespace caucus {

/// What this node did for webhooks, while it led the control group.
struct webhook_counts {
  std::atomic<std::uint64_t> events{0}; // that receivers took
  /// Requests that failed: the receiver refused them, or did not answer.
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> unanswered{0};
  /// Times that events were deleted before the receiver took them.
  std::atomic<std::uint64_t> expired{0};
  /// When all webhooks had everything. 0: this node sends to none.
  std::atomic<unix_ms> caught_up_ms{0};
};

/// How the checks that this node asked have ended.
struct check_counts {
  std::atomic<std::uint64_t> allowed{0};
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> replaced{0};
  std::atomic<std::uint64_t> failed{0};
};

/// How the posts to incoming hooks have ended.
struct hook_post_counts {
  std::atomic<std::uint64_t> stored{0};
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> failed{0}; // see `is_server_error`
};

/// What happens to frames for clients, and to their senders, on this node.
struct frame_counts {
  std::atomic<std::uint64_t> from_links{0}; // revocations too
  power_histogram delay_ms;                 // in a relay's queue
  /// From the arrival of a send to each receiver's connection on this node.
  power_histogram delivery_ms;
  std::atomic<std::uint64_t> messages_stored{0}; // as a leader
  /// Commands that had to wait because of overload, or were refused.
  std::atomic<std::uint64_t> sends_delayed{0};
  std::atomic<std::uint64_t> sends_refused{0};
  /// Pauses in reading clients that ignore `retry_after_ms`.
  std::atomic<std::uint64_t> read_pauses{0};
  std::atomic<std::uint64_t> appends{0};
  std::atomic<std::uint64_t> silent_streams{0};
};

/// What this node's disk and the file store did for uploads and downloads.
struct transfer_counts {
  std::atomic<std::uint64_t> uploaded_bytes{0};
  std::atomic<std::uint64_t> downloaded_bytes{0};
  std::atomic<std::uint64_t> failures{0};
};

/// The background work of this node.
struct maintenance_counts {
  std::atomic<std::uint64_t> long_jobs{0};      // unfinished ones
  std::atomic<std::uint64_t> purges_pending{0}; // shards
  std::atomic<std::uint64_t> purges_done{0};
  std::atomic<std::uint64_t> purges_failed{0};
  std::atomic<std::uint64_t> files_collected{0};
  std::atomic<std::uint64_t> file_deletes_failed{0};
};

/// Only atomics, so that /metrics never waits for an actor.
struct node_metrics {
  read_counts histories;
  std::atomic<std::uint64_t> units_paid{0}; // see `quota_cost`
  std::atomic<std::uint64_t> wrong_password_count{0};
  frame_counts frames;
  command_stats commands;
  hook_post_counts hook_posts;
  webhook_counts webhooks;
  check_counts checks;
  transfer_counts transferred;
  maintenance_counts maintenance;
  /// At most limits::store_sizes_interval old.
  std::atomic<std::uint64_t> disk_free_bytes{0};
};

} // namespace caucus
