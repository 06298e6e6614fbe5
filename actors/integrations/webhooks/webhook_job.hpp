// Decides what to do next for one webhook. Pure logic.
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

/// Reads events, sends them, and stores the cursor, one after the other. Events
/// are sent until the receiver accepts them, and the cursor moves only then. So
/// each event arrives at least once, and in the order of the feed.
///
/// Each attempt reads its events again, because a message may have been edited
/// or deleted since the last one.
class webhook_job {
public:
  enum class step {
    wait, // until `due`, or until the step before has ended
    read,
    send,
    save,
  };

  /// `stored`: the progress as it is on disk.
  webhook_job(webhook definition, webhook_progress stored)
    : definition_(std::move(definition)), progress_(std::move(stored)),
      after_(progress_.cursor), read_all_ms_(progress_.caught_up_ms) {}

  /// What to do now. Call the function for its outcome when it has ended.
  [[nodiscard]] step next(mono_ms now) {
    if (busy_ || now < due_)
      return step::wait;
    busy_ = true;
    if (is_fresh_)
      return step::send;
    return unsaved_ ? step::save : step::read;
  }

  [[nodiscard]] mono_ms due() const noexcept { return due_; }

  // -- read
  [[nodiscard]] frame::event_list question() const {
    return {.after = after_,
            .limit = limit_,
            .types = definition_.types,
            .wait_s = limits::webhook_wait.count()};
  }

  /// `id`: for the request with these events, unless it repeats the last one.
  void found(frame::event_page page, std::string id, mono_ms now,
             unix_ms wall) {
    busy_ = false;
    read_error_.clear();
    if (now >= shrunk_until_)
      bytes_max_ = limits::webhook_bytes_max;
    auto packed = pack(page);
    if (!page.more && packed.seen == page.events.size())
      read_all_ms_ = wall;
    // A receiver may ignore an id that it knows, so other content needs a new
    // one.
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
      after_ = "@0"; // the feed from its oldest event on
    } else if (!retryable(why)) {
      read_error_ = describe(why);
    }
  }

  // -- send
  [[nodiscard]] outbound::request request(unix_ms wall) const {
    return {.url = definition_.url,
            .headers = outbound::webhook_headers(definition_.secret, id_, wall,
                                                 batch_.body),
            .body = batch_.body};
  }

  /// What came of a request, for the operator.
  struct outcome {
    std::size_t taken = 0;   // events that the receiver took; 0: it failed
    std::string truncated{}; // names an event that it took without its content
    std::string error{}; // why the webhook has to wait now; empty: it need not
  };

  outcome answered(const outbound::answer& answer, mono_ms now,
                   std::minstd_rand& rng) {
    busy_ = false;
    is_fresh_ = false;
    if (answer.status >= 200 && answer.status < 300) {
      outcome result{batch_.events, batch_.truncated};
      advance();
      has_lost_ = false;
      unsaved_ = true;
      return result;
    }
    if (answer.status == 413 && shrink(now))
      return {};
    // Newer events stay out of the retry, so that it can keep its id.
    limit_ = static_cast<std::uint32_t>(batch_.seen);
    send_error_ = (answer.status == 0 ? answer.text
                                      : "HTTP " + std::to_string(answer.status))
                  + " (first event: " + name_of(batch_.first) + ')';
    const auto asked
      = std::min(in_ms(std::chrono::seconds{answer.retry_after_s}),
                 in_ms(limits::webhook_retry_max));
    due_ = now + std::max<mono_ms>(delay_.next(rng).count(), asked);
    return {.error = send_error_};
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

  [[nodiscard]] const webhook& definition() const noexcept {
    return definition_;
  }

  [[nodiscard]] webhook_status status() const {
    const auto& error = read_error_.empty() ? send_error_ : read_error_;
    return {definition_, progress_.caught_up_ms,
            error.empty() && has_lost_ ? events_lost : error};
  }

private:
  /// Shown until the receiver takes the events that are left.
  static constexpr const char* events_lost
    = "events were lost: they were deleted before they could be delivered";

  /// The part of a page that goes into one request.
  struct batch {
    std::string body{};
    std::size_t events = 0;  // in `body`
    std::size_t seen = 0;    // events of the page, also unwanted ones
    std::string next{};      // the cursor behind those
    std::string first{};     // the first event in `body`, truncated
    std::string truncated{}; // the name of an event that is truncated in `body`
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

  /// Call this after the answer 413. Makes the next request smaller. Returns
  /// false if this one was as small as can be.
  bool shrink(mono_ms now) {
    if (batch_.events > 1) {
      bytes_max_ = batch_.body.size() / 2;
      shrunk_until_ = now + in_ms(limits::webhook_shrink_time);
      return true;
    }
    // If the receiver refuses even the truncated event, the size is not the
    // cause. Then it gets the whole event again later.
    too_large_ = batch_.truncated.empty() ? batch_.first : std::string{};
    return !too_large_.empty();
  }

  /// Moves behind the batch: the receiver has it, or wants none of it.
  void advance() {
    after_ = std::exchange(batch_, {}).next;
    progress_ = {after_, read_all_ms_};
    limit_ = limits::webhook_events_max;
    too_large_.clear();
    send_error_.clear();
    delay_.reset();
  }

  /// The event without its objects and lists, which can be large.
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

  /// For example `message a:order-1 7`. Has nothing that a user wrote.
  [[nodiscard]] static std::string name_of(std::string_view json) {
    std::string out;
    for (json_walk walk{json_root(json)}; walk.next();)
      if (const auto key = walk.key();
          key == "ev" || key == "conv" || key == "seq" || key == "user")
        out.append(out.empty() ? "" : " ").append(walk.value().raw);
    std::erase(out, '"');
    return out;
  }

  /// Whether the event is of one of the webhook's conversations, if it names
  /// any. `conv` is the second field of all events that have it.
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
  webhook_progress progress_; // of what was sent
  std::string after_;         // where the next read begins
  unix_ms read_all_ms_;       // when nothing was left to read
  std::uint32_t limit_ = limits::webhook_events_max; // of the next read
  batch batch_;                                      // of the last read
  bool is_fresh_ = false; // `batch_` has events, and was not sent yet
  std::string id_;        // of `batch_`
  std::size_t bytes_max_ = limits::webhook_bytes_max;
  mono_ms shrunk_until_ = 0;
  std::string too_large_; // an event that was refused by itself, truncated
  std::string read_error_;
  std::string send_error_;
  bool has_lost_ = false;
  bool busy_ = false;
  bool unsaved_ = false;
  mono_ms due_ = 0;
  std::optional<mono_ms> save_at_{}; // when to save although nothing was sent
  backoff delay_{limits::webhook_retry_min, limits::webhook_retry_max};
};

} // namespace caucus
