// Evaluates the health checks that depend on one node's counters and gauges.
#pragma once

#include "cluster/health/checks.hpp"
#include "model/time.hpp"

#include <optional>
#include <set>
#include <vector>

namespace caucus::cluster {

/// Counters since the node started.
struct request_counts {
  std::uint64_t total = 0;
  std::uint64_t bad = 0; // by the server's fault
};

/// When the node's own certificate is valid, or any CA of a PEM file.
struct loaded_certificate {
  std::string file;
  bool is_for_clients = false; // otherwise for cluster links
  unix_ms not_before_ms = 0;
  unix_ms not_after_ms = 0;
  /// When its intermediate certificates are valid too.
  unix_ms chain_not_before_ms = not_before_ms;
  unix_ms chain_not_after_ms = not_after_ms;
};

struct node_measurements {
  /// Server errors, by client command, `connect`, `login`, `upload` or
  /// `download`.
  std::map<std::string, request_counts> errors{};
  request_counts slow_sends{};      // see limits::slow_request
  request_counts slow_deliveries{}; // the same for the fan-out queue
  request_counts incomplete_searches{};
  request_counts overload_rejections{};
  std::set<std::string> hanging{}; // see activities.hpp

  std::vector<loaded_certificate> certificates{};
  std::uint64_t connections = 0;
  std::uint64_t connections_max = 0;
  bool is_disk_nearly_full = false;
  bool is_link_relayed = false;
  bool is_purge_pending = false;
  bool is_upgrade_pending = false;
  bool has_broken_invariant = false;
  /// When the slowest webhook was last up to date. 0 without webhooks.
  unix_ms webhooks_caught_up_ms = 0;
  /// When the last complete backup began, or 0. Empty unless this node makes
  /// the scheduled backups.
  std::optional<unix_ms> last_backup_ms{};
  std::chrono::seconds backup_interval{};
};

/// Returns nothing unless the certificate is invalid or needs renewal.
[[nodiscard]] std::optional<node_problem>
check_certificate(const loaded_certificate& certificate, unix_ms now);

/// Reports a check once its condition has lasted for its `delay`. Symptoms come
/// only from real requests, so an idle node has none.
class node_checker {
public:
  /// Call about every limits::health_sample_interval. Returns the failing
  /// checks.
  [[nodiscard]] std::vector<node_problem>
  update(const node_measurements& measured, mono_ms now, unix_ms wall_ms);

private:
  /// A series of samples in which too many requests went wrong.
  struct symptom {
    request_counts counted{}; // at the previous sample
    std::optional<mono_ms> first_at{};
    mono_ms last_at = 0;
    /// When the last few bursts of failures ended. Cleared by a success.
    std::vector<mono_ms> failed_at{};

    [[nodiscard]] bool fails_rarely(mono_ms now) const;
  };

  [[nodiscard]] bool has_symptom(check_ref check, const std::string& request,
                                 request_counts counts, unsigned percent);
  void check_hangs(std::set<std::string> hanging);
  void check_errors(const node_measurements& measured);
  void check_symptom(check_ref check, request_counts counts, unsigned percent);
  void check_condition(check_ref check, bool is_failing);

  mono_ms now_ = 0;
  std::vector<node_problem> found_;
  std::map<std::string, symptom> symptoms_;           // by check and request
  std::map<std::string_view, mono_ms> failing_since_; // by check
};

} // namespace caucus::cluster
