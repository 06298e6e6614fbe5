// The checker actor, which calls moderation webhooks before messages are
// stored.
#include "actors/integrations/checks/checker.hpp"

#include "actors/integrations/webhooks/webhooks.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/failure_monitor.hpp"
#include "model/limits/checks.hpp"
#include "net/outbound/webhook_signature.hpp"
#include "net/protocol/check_codec.hpp"

#include <map>

namespace caucus {

namespace {

expected<check_verdict> read_verdict(const outbound::response& response) {
  if (response.status == 0)
    return unexpected{response.text};
  if (response.status / 100 != 2)
    return unexpected{"the endpoint responded with HTTP "
                      + std::to_string(response.status)};
  return net::decode_check_response(response.text);
}

/// Before each webhook call, this actor refetches the moderation webhook
/// definitions, so that changes and removals take effect immediately.
/// Concurrent calls share a lookup. If the control group (the Raft group that
/// stores them) does not respond, the cached definitions are used.
class checker_state {
public:
  static inline const char* name = "checker";

  checker_state(checker_actor::pointer self, services_ptr services,
                std::shared_ptr<outbound::sender> sender)
    : self_(self), services_(std::move(services)), sender_(std::move(sender)) {}

  checker_actor::behavior_type make_behavior() {
    return {
      [this](const check_call& call) { return on_call(call); },
      [this](const push_done& done) { on_response(done); },
      [this](caf::tick_atom) {
        timer_.ticked(mono_now(self_));
        recheck_warnings();
        advance_lookup();
      },
    };
  }

private:
  using job_number = std::uint64_t;

  struct job {
    check_call call;
    caf::typed_response_promise<check_verdict> caller;
    check_action on_failure = check_action::refuse;
  };

  caf::result<check_verdict> on_call(const check_call& call) {
    if (!has_room_for(call))
      return caf::make_error(errc::unavailable);
    const auto caller = self_->make_response_promise<check_verdict>();
    jobs_.emplace(++last_added_, job{call, caller});
    advance_lookup();
    return caller;
  }

  [[nodiscard]] bool has_room_for(const check_call& call) const {
    std::size_t used = 0;
    std::size_t held = 0;
    for (const auto& [number, other] : jobs_) {
      if (other.call.check != call.check)
        continue;
      ++used;
      if (other.call.sender == call.sender)
        ++held;
    }
    return limits::check_requests.allows(held, used);
  }

  /// Polls the moderation webhook definitions while a failure warning is
  /// active, so that the warning can clear even if no further message uses that
  /// webhook.
  void recheck_warnings() {
    const auto now = mono_now(self_);
    failures_.expire(now);
    if (!failures_.has_warnings())
      return;
    if (!lookup_due_)
      start_lookup();
    timer_.arm(self_, now + in_ms(limits::failure_recheck));
  }

  void replace_checks(const webhook_response& response) {
    const auto previous = std::exchange(checks_, {});
    for (const auto& status : response.webhooks)
      if (status.definition.check)
        checks_.emplace(status.definition.name, status.definition);
    for (const auto& [check, old] : previous)
      if (!checks_.contains(check) || checks_.at(check).url != old.url
          || checks_.at(check).check->on_failure != old.check->on_failure)
        failures_.clear(check);
  }

  void advance_lookup() {
    if (last_started_ == last_added_)
      return;
    if (!lookup_due_)
      start_lookup();
    if (mono_now(self_) < *lookup_due_)
      timer_.arm(self_, *lookup_due_);
    else
      start_jobs(last_added_, false);
  }

  void start_lookup() {
    lookup_due_ = mono_now(self_) + in_ms(limits::check_lookup_time);
    const auto finish = [this, last = last_added_](bool is_list_fresh) {
      lookup_due_.reset();
      start_jobs(last, is_list_fresh);
      advance_lookup();
    };
    self_
      ->request(services_->actors.router, caf::infinite,
                webhook_call{webhook_op::read_checks})
      .then(
        [this, finish](const webhook_response& response) {
          replace_checks(response);
          finish(true);
        },
        // Not logged: if the Raft group that stores the webhooks has no leader,
        // that is reported elsewhere.
        [finish](const caf::error&) { finish(false); });
  }

  void start_jobs(job_number last, bool is_list_fresh) {
    while (last_started_ < last) {
      const auto number = ++last_started_;
      const auto found = checks_.find(jobs_.at(number).call.check);
      if (found != checks_.end())
        send_request(number, found->second);
      else if (is_list_fresh)
        fail_job(take_job(number), "a conversation refers to this moderation "
                                   "webhook, but it does not exist");
      else
        take_job(number).caller.deliver(caf::make_error(errc::unavailable));
    }
  }

  void send_request(job_number number, const webhook& definition) {
    auto& started = jobs_.at(number);
    started.on_failure = definition.check->on_failure;
    if (definition.secret.empty())
      return fail_job(take_job(number), unreadable_secret_text);
    if (const auto owned = check_webhook_owner(*services_, definition); !owned)
      return fail_job(take_job(number), owned.error());
    auto headers
      = outbound::webhook_headers(definition.secret, outbound::new_webhook_id(),
                                  services_->now(), started.call.request);
    sender_->send(
      {.url = definition.url,
       .headers = std::move(headers),
       .body = std::move(started.call.request),
       .timeout = std::chrono::milliseconds{definition.check->timeout_ms},
       .response_bytes_max = limits::check_response_bytes_max},
      [number, me = checker_actor{self_}](outbound::response response) {
        caf::anon_send(me, push_done{number, std::move(response)});
      });
  }

  void on_response(const push_done& done) {
    auto ended = take_job(done.job);
    auto verdict = read_verdict(done.response);
    if (!verdict)
      return fail_job(std::move(ended), verdict.error());
    failures_.clear(ended.call.check);
    switch (verdict->action) {
      case check_action::allow: ++services_->metrics.checks.allowed; break;
      case check_action::refuse: ++services_->metrics.checks.rejected; break;
      case check_action::replace: ++services_->metrics.checks.replaced; break;
    }
    ended.caller.deliver(std::move(*verdict));
  }

  void fail_job(job failed, std::string_view why) {
    ++services_->metrics.checks.failed;
    const auto now = mono_now(self_);
    service_failure failure{failed.call.check, std::string{why}};
    if (failed.on_failure == check_action::refuse)
      failure.check = cluster::check_ref{"moderation_blocks_messages"};
    failures_.record(failure, now);
    timer_.arm(self_, now + in_ms(limits::failure_recheck));
    check_verdict verdict{failed.on_failure};
    if (verdict.action == check_action::refuse)
      verdict.reason = "The message could not be checked. Try again later.";
    failed.caller.deliver(std::move(verdict));
  }

  job take_job(job_number number) {
    auto taken = std::move(jobs_.at(number));
    jobs_.erase(number);
    return taken;
  }

  checker_actor::pointer self_;
  services_ptr services_;
  failure_monitor failures_{services_->status.problems, services_->events,
                            "check_failed webhook=", "moderation_failing"};
  std::shared_ptr<outbound::sender> sender_;
  std::map<std::string, webhook> checks_; // by name
  std::optional<mono_ms> lookup_due_;     // deadline of the lookup in flight
  tick_timer timer_;
  std::map<job_number, job> jobs_;
  job_number last_added_ = 0;
  // Jobs with a higher number are still waiting for the webhook lookup.
  job_number last_started_ = 0;
};

} // namespace

checker_actor spawn_checker(caf::actor_system& system, services_ptr services,
                            std::shared_ptr<outbound::sender> sender) {
  return system.spawn<checker_actor::stateful_impl<checker_state>>(
    std::move(services), std::move(sender));
}

} // namespace caucus
