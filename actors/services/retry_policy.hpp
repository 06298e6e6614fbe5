// Decides whether and when to retry a command.
#pragma once

#include "actors/runtime/backoff.hpp"
#include "model/error.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"

#include <optional>

namespace caucus {

/// Whether it is safe to repeat a command that may already have succeeded.
enum class retry_kind : std::uint8_t {
  /// Safe to repeat: the command has an idempotency key or an id, only advances
  /// a value, or is read-only.
  idempotent,
  /// Unsafe to repeat: retry only if the earlier attempt certainly had no
  /// effect.
  once,
};

/// The retry state of one command. Only the original sender retries, never an
/// intermediate actor.
class retry_policy {
public:
  explicit retry_policy(mono_ms now, retry_kind kind = retry_kind::idempotent)
    : until_(now + in_ms(limits::command_retry_time)), kind_(kind) {}

  /// Returns the delay before the next attempt, or nullopt to give up.
  template <class Rng>
  std::optional<std::chrono::milliseconds> next(errc why, mono_ms now,
                                                Rng& rng) {
    unknown_ = unknown_ || why == errc::timeout;
    if (!is_transient(why))
      return std::nullopt;
    const auto wait = delay_.next(rng);
    if (now + wait.count() > until_)
      return std::nullopt;
    return wait;
  }

  /// Returns the error to report after the last attempt failed with `why`.
  /// `unavailable` and `rate_limited` promise that the command had no effect,
  /// so they become `timeout` if an earlier attempt may have succeeded.
  [[nodiscard]] errc outcome(errc why) const noexcept {
    return unknown_ && (is_transient(why) || why == errc::rate_limited)
             ? errc::timeout
             : why;
  }

private:
  [[nodiscard]] bool is_transient(errc why) const noexcept {
    return why == errc::unavailable || why == errc::not_leader
           || (why == errc::timeout && kind_ == retry_kind::idempotent);
  }

  mono_ms until_;
  backoff delay_{limits::command_retry_min, limits::command_retry_max};
  retry_kind kind_;
  bool unknown_ = false; // an earlier attempt had an unknown outcome
};

} // namespace caucus
