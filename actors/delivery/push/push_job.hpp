// One push, until it is sent or given up.
#pragma once

#include "actors/runtime/backoff.hpp"
#include "model/ids.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"
#include "net/outbound/sender.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace caucus {

enum class push_outcome : std::uint8_t {
  sent,
  gone,    // the service no longer knows the device
  later,   // it may work later
  refused, // it will never work
};

[[nodiscard]] inline push_outcome
judge(const outbound::answer& answer) noexcept {
  const auto status = answer.status;
  if (answer.forbidden)
    return push_outcome::refused;
  if (status >= 200 && status < 300)
    return push_outcome::sent;
  // This is how Apple rejects a device that it does not know.
  if (status == 404 || status == 410
      || (status == 400
          && answer.text.find("BadDeviceToken") != std::string::npos))
    return push_outcome::gone;
  if (status == 0 || status == 408 || status == 425 || status == 429
      || status >= 500)
    return push_outcome::later;
  return push_outcome::refused;
}

/// The push of one conversation's new messages to one user's devices. Each
/// device is told once and retried on its own, so one that fails delays no
/// other. A newer message is told to all again. Time and random numbers are
/// arguments.
class push_job {
public:
  enum class step : std::uint8_t {
    wait,   // until requests under way have ended
    finish, // every device was told or given up
    retry,  // try again at `due`
  };

  /// A try begins.
  void begin(mono_ms now) {
    busy_ = true;
    tried_at_ = now;
  }

  /// From now on devices are told of messages up to `seq`, if that is newer.
  void cover(message_seq seq) {
    if (seq <= seq_)
      return;
    seq_ = seq;
    tell_again();
  }

  void tell_again() {
    for (auto& [device, way] : ways_)
      way.told = false;
  }

  [[nodiscard]] message_seq seq() const noexcept { return seq_; }
  [[nodiscard]] bool busy() const noexcept { return busy_; }
  [[nodiscard]] mono_ms due() const noexcept { return due_; }

  /// Whether the job can wait until `due`: nothing is new, or no device can be
  /// tried now.
  [[nodiscard]] bool rests(bool has_news, mono_ms now) const {
    return now < due_
           && (!has_news || std::ranges::none_of(ways_, [now](const auto& x) {
                return x.second.due <= now;
              }));
  }

  /// This try is over. The next one comes at `until`.
  void postpone(mono_ms until) {
    busy_ = false;
    due_ = until;
  }

  [[nodiscard]] bool wants(const std::string& device) const {
    const auto at = ways_.find(device);
    return at == ways_.end() || is_due(at->second);
  }

  void asked() { ++open_; }

  /// A request ended, or could not be made.
  template <class Rng>
  void answered(const std::string& device, const outbound::answer& answer,
                std::string why, mono_ms now, Rng& rng) {
    --open_;
    auto& way = ways_[device];
    if (judge(answer) != push_outcome::later) {
      way = {.told = true};
      return;
    }
    ++way.tries;
    way.why = std::move(why);
    way.due = now
              + std::max<mono_ms>(way.delay.next(rng).count(),
                                  mono_ms{answer.retry_after_s} * 1000);
  }

  /// Call this after each answer. `crowded()`: no room for more waiting jobs.
  template <class F>
  [[nodiscard]] step next(F crowded) {
    if (open_ > 0)
      return step::wait;
    // A device that was due and was not asked is no longer registered.
    std::erase_if(ways_,
                  [this](const auto& one) { return is_due(one.second); });
    std::optional<mono_ms> due;
    for (auto& [device, way] : ways_) {
      if (way.told)
        continue;
      if (way.tries >= limits::push_tries_max || crowded()) {
        given_up_.insert_or_assign(device, std::move(way.why));
        way = {.told = true};
      } else {
        due = std::min(due.value_or(way.due), way.due);
      }
    }
    if (!due)
      return step::finish;
    postpone(*due);
    return step::retry;
  }

  /// The devices that were given up, and why.
  [[nodiscard]] std::map<std::string, std::string> take_given_up() {
    return std::exchange(given_up_, {});
  }

private:
  struct way {
    bool told = false; // or given up
    mono_ms due = 0;   // after a failure: the time of the next try
    std::uint32_t tries = 0;
    std::string why{};
    backoff delay{limits::push_retry_min, limits::push_retry_max};
  };

  [[nodiscard]] bool is_due(const way& way) const noexcept {
    return !way.told && way.due <= tried_at_;
  }

  message_seq seq_{};
  mono_ms due_ = 0;
  mono_ms tried_at_ = 0;
  bool busy_ = false;
  std::size_t open_ = 0; // requests under way
  std::map<std::string, way> ways_;
  std::map<std::string, std::string> given_up_;
};

} // namespace caucus
