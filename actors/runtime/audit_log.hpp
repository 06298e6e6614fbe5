// Records security events: who did what, from where, and with which outcome.
// docs/reference/permissions.md describes the lines.
#pragma once

#include "model/accounts/token_rule.hpp"
#include "model/error.hpp"
#include "model/quotas/rate_bucket.hpp"

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace caucus {

/// The fields of one audit log line. Empty ones are left out. The caller quotes
/// any value that a client can choose freely.
struct audit_event {
  std::string by{}; // a user or an API key
  std::string_view role{};
  std::string action{}; // `key=value` pairs, beginning with `op=`
  std::string credential{};
  std::string address{};
};

/// Names a credential without revealing it: `key`, `login:ID` or `token`.
[[nodiscard]] std::string name_credential(const token_facts& token);

/// Writes the audit log. Unlike `event_log`, it never merges or delays lines.
/// Thread safe once `sink` is set.
class audit_log {
public:
  /// Writes one line.
  std::function<void(const std::string&)> sink = [](const std::string&) {};
  /// Counts routine reads and sends by service accounts, which are not logged.
  std::atomic<std::uint64_t> ordinary{0};

  /// Writes a single line for an event whose outcome is already known.
  void add(const audit_event& event, errc outcome) const;

  /// Like `add`, but rate-limited, for events that a client can trigger at
  /// will. `source` identifies the sender, such as a client IP prefix. Returns
  /// false if the rate limit dropped the log line.
  bool add_limited(const audit_event& event, errc outcome, std::uint64_t source,
                   rate_bucket::time now) const;

  /// Whether the rate limit allows logging a member's access grant. `source`
  /// identifies the member.
  [[nodiscard]] bool admit_grant(const audit_event& event, std::uint64_t source,
                                 rate_bucket::time now) const;

private:
  friend class audited_request;

  mutable std::atomic<std::uint64_t> last_request_{0};
  mutable std::array<rate_bucket, limits::audit_buckets> buckets_{};
  mutable std::array<rate_bucket, limits::audit_buckets> grant_buckets_{};
};

/// Writes one audit log line before a request runs, so that a crash cannot hide
/// it, and one with its outcome. Without a call of `finish`, the outcome is
/// `unknown`.
class audited_request {
public:
  audited_request(const audit_log& log, const audit_event& event);
  audited_request(const audited_request&) = delete;
  audited_request& operator=(const audited_request&) = delete;
  ~audited_request();

  void finish(errc outcome);

private:
  void write_outcome(std::string_view outcome);

  const audit_log& log_;
  std::string fields_; // empty once the outcome is written
};

} // namespace caucus
