// Decides what to do next for one webhook. Pure logic.
#pragma once

#include "actors/backoff.hpp"
#include "model/error.hpp"
#include "model/feed_limits.hpp"
#include "model/frame.hpp"
#include "model/webhook.hpp"
#include "push/sender.hpp"
#include "push/webhook_signature.hpp"

#include <algorithm>
#include <random>
#include <utility>

namespace caucus {

/// Reads events, sends them, and stores the cursor, one after the other. Events
/// are sent until the receiver accepts them, and the cursor moves only then. So
/// each event arrives at least once, and in the order of the feed.
class webhook_job {
public:
  enum class step {
    wait, // until `due`, or until the step before has ended
    read,
    send,
    save,
  };

  /// `stored`: the progress as it is on disk.
  webhook_job(webhook hook, webhook_progress stored)
    : hook_(std::move(hook)), progress_(std::move(stored)),
      after_(progress_.cursor), read_all_ms_(progress_.caught_up_ms) {}

  /// What to do now. Call the function for its outcome when it has ended.
  [[nodiscard]] step next(mono_ms now) {
    if (busy_ || now < due_)
      return step::wait;
    busy_ = true;
    if (!body_.empty())
      return step::send;
    return unsaved_ ? step::save : step::read;
  }

  [[nodiscard]] mono_ms due() const noexcept { return due_; }

  // -- read
  [[nodiscard]] frame::event_list question() const {
    return {.after = after_,
            .limit = limits::webhook_events_max,
            .types = hook_.types,
            .wait_s = limits::webhook_wait.count()};
  }

  /// `id`: for the request with these events, if there are any.
  void found(frame::event_page page, std::string id, mono_ms now,
             unix_ms wall) {
    busy_ = false;
    if (error_ != events_lost)
      error_.clear();
    after_ = std::move(page.next);
    for (const auto& event : page.events)
      if (wants(event.json)) {
        body_.append(body_.empty() ? "{\"events\":[" : ",").append(event.json);
        ++events_;
      }
    if (!page.more)
      read_all_ms_ = wall;
    if (!body_.empty()) {
      body_.append("]}");
      id_ = std::move(id);
      return;
    }
    progress_ = {after_, read_all_ms_};
    if (page.events.empty())
      due_ = now + in_ms(limits::webhook_poll);
    if (!save_at_)
      save_at_ = now + in_ms(limits::webhook_save_interval);
    unsaved_ = now >= *save_at_;
  }

  void not_found(errc why, mono_ms now) {
    busy_ = false;
    due_ = now + in_ms(limits::webhook_poll);
    if (why == errc::cursor_expired) {
      error_ = events_lost;
      after_ = "@0"; // the feed from its oldest event on
    } else if (!retryable(why)) {
      error_ = describe(why);
    }
  }

  // -- send
  [[nodiscard]] push::request request(unix_ms wall) const {
    return {.url = hook_.url,
            .headers = push::webhook_headers(hook_.secret, id_, wall, body_),
            .body = body_};
  }

  /// Returns how many events the receiver took. 0: the request failed.
  std::size_t answered(const push::answer& answer, mono_ms now,
                       std::minstd_rand& rng) {
    busy_ = false;
    if (answer.status >= 200 && answer.status < 300) {
      body_.clear();
      error_.clear();
      delay_.reset();
      progress_ = {after_, read_all_ms_};
      unsaved_ = true;
      return std::exchange(events_, 0);
    }
    error_ = answer.status == 0 ? answer.text
                                : "HTTP " + std::to_string(answer.status);
    const auto asked
      = std::min(in_ms(std::chrono::seconds{answer.retry_after_s}),
                 in_ms(limits::webhook_retry_max));
    due_ = now + std::max<mono_ms>(delay_.next(rng).count(), asked);
    return 0;
  }

  // -- save
  [[nodiscard]] const webhook_progress& progress() const noexcept {
    return progress_;
  }

  void saved(bool ok, mono_ms now) {
    busy_ = false;
    unsaved_ = !ok;
    if (ok)
      save_at_.reset();
    else
      due_ = now + in_ms(limits::webhook_poll);
  }

  [[nodiscard]] const webhook& hook() const noexcept { return hook_; }

  [[nodiscard]] webhook_status status() const {
    return {hook_, progress_.caught_up_ms, error_};
  }

private:
  /// Shown until the receiver takes the events that are left.
  static constexpr const char* events_lost
    = "events are lost: they were deleted before the receiver took them";

  /// Whether the event is of one of the webhook's conversations, if it names
  /// any. `conv` is the second field of all events that have it.
  [[nodiscard]] bool wants(std::string_view json) const {
    if (hook_.conversations.empty())
      return true;
    json.remove_prefix(std::min(json.find(','), json.size()));
    return std::ranges::any_of(
      hook_.conversations, [json](const conv_id& conv) {
        return json.starts_with(",\"conv\":\"" + conv.value() + '"');
      });
  }

  webhook hook_;
  webhook_progress progress_; // of what was sent
  std::string after_;         // of what was read: ahead while `body_` waits
  unix_ms read_all_ms_;       // when nothing was left to read
  std::string id_;
  std::string body_;       // of the request that must succeed next; empty: none
  std::size_t events_ = 0; // in `body_`
  std::string error_;
  bool busy_ = false;
  bool unsaved_ = false;
  mono_ms due_ = 0;
  std::optional<mono_ms> save_at_{}; // when to save although nothing was sent
  backoff delay_{limits::webhook_retry_min, limits::webhook_retry_max};
};

} // namespace caucus
