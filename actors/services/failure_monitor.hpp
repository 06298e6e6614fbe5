// Reports failing external services in the log and in `caucus admin status`.
#pragma once

#include "actors/runtime/event_log.hpp"
#include "actors/services/node_status.hpp"
#include "cluster/health/checks.hpp"
#include "model/limits/outbound.hpp"

#include <map>
#include <mutex>
#include <string>

namespace caucus {

/// How strongly one failed request indicates that the service is failing.
enum class failure_evidence : std::uint8_t {
  none,     // only logged, because any user can provoke this failure
  one_user, // counts as `weak` once a second user is affected
  weak,     // warns after limits::failures_until_warning consecutive failures
  certain,  // an immediate warning
};

struct service_failure {
  std::string service; // service name; must be safe to log
  std::string cause;   // may contain untrusted bytes
  failure_evidence evidence = failure_evidence::weak;
  user_id user{};                            // for `one_user`
  std::optional<cluster::check_ref> check{}; // instead of the monitor's
};

/// Truncates untrusted text, and replaces all but printable ASCII by spaces.
[[nodiscard]] std::string printable_cause(std::string_view text);

/// Logs when an external service starts to fail, or the cause changes. Repeated
/// failures raise a warning in `caucus admin status` until `clear` is called or
/// the monitor is destroyed. Each actor that calls external services owns a
/// monitor, except that a node's pushers share one. Thread safe.
class failure_monitor {
public:
  /// `event` is the start of the log line, such as `webhook_failed webhook=`.
  /// `check` may have the placeholders `{service}` and `{cause}`. `problems`
  /// and `events` must outlive the monitor.
  failure_monitor(node_problems& problems, event_log& events, std::string event,
                  cluster::check_ref check);
  ~failure_monitor();
  failure_monitor(const failure_monitor&) = delete;
  failure_monitor& operator=(const failure_monitor&) = delete;

  void record(const service_failure& failure, mono_ms now);

  /// Call this after a success, and when the service is no longer configured.
  void clear(const std::string& service);
  void clear_all();

  /// Clears the services that have not failed for limits::failure_lifetime.
  void expire(mono_ms now);

  [[nodiscard]] bool has_warnings() const;
  /// Whether no service has a failure on record.
  [[nodiscard]] bool is_empty() const;

private:
  struct streak {
    std::string cause{};
    user_id first_user{};
    unsigned failures = 0;
    bool is_credible = false;
    bool is_warning = false;
    mono_ms last_at = 0;
  };

  [[nodiscard]] std::string subject_of(const std::string& service) const;

  node_problems& problems_;
  event_log& events_;
  std::string event_;
  cluster::check_ref check_;
  /// Distinguishes this monitor's warnings from those of other monitors,
  /// because an actor may end after its replacement has started.
  std::uint64_t id_;
  mutable std::recursive_mutex mutex_;    // guards `streaks_`
  std::map<std::string, streak> streaks_; // by service
};

} // namespace caucus
