// The delivery logic of one outgoing webhook, without I/O.
#pragma once

#include "actors/runtime/backoff.hpp"
#include "model/error.hpp"
#include "model/frames/frame.hpp"
#include "model/integrations/webhook.hpp"
#include "model/limits/feed.hpp"
#include "net/outbound/sender.hpp"
#include "net/outbound/webhook_signature.hpp"
#include "support/encoding/json_reader.hpp"
#include "support/encoding/json_writer.hpp"

#include <algorithm>
#include <random>
#include <utility>

namespace caucus {

/// Loops over three steps: read events, send them, and save the cursor. The
/// cursor advances only after the endpoint has accepted the events, so delivery
/// is at-least-once and in feed order.
///
/// Each retry rereads its events, because a message may have been edited or
/// deleted since the previous attempt.
class webhook_job {
public:
  enum class step {
    wait, // until `due`, or until the current step completes
    read,
    send,
    save,
  };

  /// `stored` is the webhook's last saved progress.
  webhook_job(webhook definition, webhook_progress stored)
    : definition_(std::move(definition)), progress_(std::move(stored)),
      after_(progress_.cursor), read_all_ms_(progress_.caught_up_ms) {}

  /// Returns the next step. Report its result with `found` or `not_found`
  /// (read), `handle_response` (send), or `saved` (save).
  [[nodiscard]] step next(mono_ms now) {
    if (busy_ || now < due_)
      return step::wait;
    busy_ = true;
    if (is_fresh_)
      return step::send;
    return unsaved_ ? step::save : step::read;
  }

  [[nodiscard]] mono_ms due() const noexcept { return due_; }

  // -- step 1: read events from the feed --------------------------------------
  [[nodiscard]] frame::event_list question() const {
    return {.after = after_,
            .limit = limit_,
            .types = definition_.types,
            .wait_s = limits::webhook_wait.count()};
  }

  /// Accepts a page of events. `id` becomes the request's `webhook-id` header,
  /// unless the request body is unchanged from the previous attempt.
  void found(frame::event_page page, std::string id, mono_ms now,
             unix_ms wall) {
    busy_ = false;
    read_error_.reset();
    if (now >= shrunk_until_)
      bytes_max_ = limits::webhook_bytes_max;
    auto packed = pack(page);
    if (!page.more && packed.seen == page.events.size())
      read_all_ms_ = wall;
    // Endpoints may deduplicate by id, so a changed body needs a new id.
    if (packed.body != batch_.body)
      id_ = std::move(id);
    batch_ = std::move(packed);
    is_fresh_ = batch_.events > 0;
    if (is_fresh_)
      return;
    advance();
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
      has_lost_ = true;
      after_ = "@0"; // restart at the oldest retained event
    } else if (!retryable(why)) {
      read_error_ = describe(why);
    }
  }

  // -- step 2: send the events to the webhook URL -----------------------------
  [[nodiscard]] outbound::request request(unix_ms wall) const {
    return {.url = definition_.url,
            .headers = outbound::webhook_headers(definition_.secret, id_, wall,
                                                 batch_.body),
            .body = batch_.body};
  }

  /// The result of a request, for logs and metrics.
  struct outcome {
    std::size_t taken = 0;   // events accepted; 0 if the request failed
    std::string truncated{}; // identifies an event delivered truncated
    std::optional<std::string> error{}; // the reason for backing off, if any
  };

  outcome handle_response(const outbound::response& response, mono_ms now,
                          std::minstd_rand& rng) {
    busy_ = false;
    is_fresh_ = false;
    if (response.status >= 200 && response.status < 300) {
      outcome result{batch_.events, batch_.truncated};
      advance();
      has_lost_ = false;
      unsaved_ = true;
      return result;
    }
    if (response.status == 413 && shrink(now))
      return {};
    // Exclude newer events from the retry, so that it keeps its body and id.
    limit_ = static_cast<std::uint32_t>(batch_.seen);
    send_error_
      = (response.status == 0 ? response.text
                              : "HTTP " + std::to_string(response.status))
        + " (first event: " + name_of(batch_.first) + ')';
    const auto asked
      = std::min(in_ms(std::chrono::seconds{response.retry_after_s}),
                 in_ms(limits::webhook_retry_max));
    due_ = now + std::max<mono_ms>(delay_.next(rng).count(), asked);
    return {.error = send_error_};
  }

  // -- step 3: save the cursor ------------------------------------------------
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

  [[nodiscard]] const webhook& definition() const noexcept {
    return definition_;
  }

  [[nodiscard]] webhook_status status() const {
    const auto& error = read_error_ ? read_error_ : send_error_;
    return {definition_, progress_.caught_up_ms,
            error.value_or(has_lost_ ? events_lost : "")};
  }

private:
  /// Shown in the webhook's status until the next successful delivery.
  static constexpr const char* events_lost
    = "events were lost: they were deleted before they could be delivered";

  /// The part of an event feed page that goes into one webhook request.
  struct batch {
    std::string body{};
    std::size_t events = 0;  // the number of events in `body`
    std::size_t seen = 0;    // events consumed, including filtered events
    std::string next{};      // the cursor after the consumed events
    std::string first{};     // the first event in `body`, truncated
    std::string truncated{}; // identifies the truncated event, if any
  };

  /// Takes as many events as fit into a request, and at least one.
  [[nodiscard]] batch pack(const frame::event_page& page) const {
    constexpr std::string_view begin = R"({"events":[)", end = "]}";
    batch out{.body = std::string{begin}, .next = page.next};
    for (; out.seen < page.events.size(); ++out.seen) {
      const auto& json = page.events[out.seen].json;
      if (!wants(json))
        continue;
      const auto bytes = out.body.size() + json.size() + end.size();
      if (out.events > 0
          && (bytes + 1 > bytes_max_ || !out.truncated.empty())) {
        out.next = page.events[out.seen - 1].cursor;
        break;
      }
      if (out.events++ > 0) {
        out.body.append(",").append(json);
        continue;
      }
      out.first = truncate(json);
      if (bytes > limits::webhook_bytes_max || out.first == too_large_)
        out.truncated = name_of(out.first);
      out.body.append(out.truncated.empty() ? json : out.first);
    }
    out.body.append(end);
    return out;
  }

  /// Handles HTTP 413 by making the next request smaller. Returns false if the
  /// request cannot shrink further.
  bool shrink(mono_ms now) {
    if (batch_.events > 1) {
      bytes_max_ = batch_.body.size() / 2;
      shrunk_until_ = now + in_ms(limits::webhook_shrink_time);
      return true;
    }
    // If the endpoint rejects even the truncated event, size is not the cause,
    // so the next retry sends the full event again.
    too_large_ = batch_.truncated.empty() ? batch_.first : std::string{};
    return !too_large_.empty();
  }

  /// Moves the cursor past a batch that was delivered or entirely filtered out.
  void advance() {
    after_ = std::exchange(batch_, {}).next;
    progress_ = {after_, read_all_ms_};
    limit_ = limits::webhook_events_max;
    too_large_.clear();
    send_error_.reset();
    delay_.reset();
  }

  /// Returns the event without its nested objects and arrays, which can be
  /// large.
  [[nodiscard]] static std::string truncate(std::string_view json) {
    std::string out = "{";
    json_fields put{out};
    for (json_walk walk{json_root(json)}; walk.next();)
      if (const auto value = walk.value();
          value.kind != json_kind::object && value.kind != json_kind::array)
        put.entry(walk.key(), raw_json{value.raw});
    put("truncated", true);
    return out + '}';
  }

  /// Identifies an event for logs without quoting user content, for example
  /// `message a:order-1 7`.
  [[nodiscard]] static std::string name_of(std::string_view json) {
    std::string out;
    for (json_walk walk{json_root(json)}; walk.next();)
      if (const auto key = walk.key();
          key == "ev" || key == "conv" || key == "seq" || key == "user")
        out.append(out.empty() ? "" : " ").append(walk.value().raw);
    std::erase(out, '"');
    return out;
  }

  /// Applies the webhook's conversation filter, if it has one. Relies on `conv`
  /// being the second JSON field of every event that has it.
  [[nodiscard]] bool wants(std::string_view json) const {
    if (definition_.conversations.empty())
      return true;
    json.remove_prefix(std::min(json.find(','), json.size()));
    return std::ranges::any_of(
      definition_.conversations, [json](const conv_id& conv) {
        return json.starts_with(",\"conv\":\"" + conv.value() + '"');
      });
  }

  webhook definition_;
  webhook_progress progress_; // covers all delivered events
  std::string after_;         // where the next read begins
  unix_ms read_all_ms_;       // when a read last reached the end of the feed
  std::uint32_t limit_ = limits::webhook_events_max; // for the next read
  batch batch_;                                      // from the last read
  bool is_fresh_ = false; // whether `batch_` holds events not sent yet
  std::string id_;        // the `webhook-id` header for `batch_`
  std::size_t bytes_max_ = limits::webhook_bytes_max;
  mono_ms shrunk_until_ = 0;
  std::string too_large_; // truncated form of an event that got HTTP 413
  std::optional<std::string> read_error_;
  std::optional<std::string> send_error_;
  bool has_lost_ = false;
  bool busy_ = false;
  bool unsaved_ = false;
  mono_ms due_ = 0;
  std::optional<mono_ms> save_at_{}; // when to save the cursor while idle
  backoff delay_{limits::webhook_retry_min, limits::webhook_retry_max};
};

} // namespace caucus
