// Limits the connections to the SMTP server, and reports its failures.
#include "actors/delivery/mail/mailer.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/failure_monitor.hpp"
#include "actors/services/mail.hpp"
#include "actors/services/mail_quota.hpp"
#include "actors/services/requests.hpp"
#include "model/limits/mail.hpp"
#include "support/parsed_url.hpp"
#include "support/text.hpp"

#include <deque>

namespace caucus {

namespace {

/// An SMTP reply often quotes the recipient, who must not appear in a log.
std::string without_addresses(std::string_view reply) {
  std::string text;
  while (!reply.empty()) {
    const auto word = take_part(reply, ' ');
    text += text.empty() ? "" : " ";
    text += word.find('@') == word.npos ? word : "ADDRESS";
  }
  return text;
}

/// Never retries: a digest stays in the pusher's queue, and whoever asked for
/// any other email gets the error.
class mailer_state : actor_scoped {
public:
  static inline const char* name = "mailer";

  mailer_state(mailer_actor::pointer self, services_ptr services,
               std::shared_ptr<outbound::sender> sender)
    : self_(self), services_(std::move(services)), sender_(std::move(sender)) {}

  mailer_actor::behavior_type make_behavior() {
    return {
      [this](const send_mail& request) -> caf::result<frame::reply> {
        return respond_with(self_, enqueue(request));
      },
      [this](const push_done& done) { finish(done); },
    };
  }

private:
  struct pending_mail {
    send_mail request;
    task_source<frame::reply> result{};
    std::string server{}; // set when it is sent
  };

  task<frame::reply> enqueue(const send_mail& request) {
    if (waiting_.size() >= limits::mail_queue_max)
      return failed_task<frame::reply>(error_with(
        errc::unavailable, "Too much email is waiting for the SMTP server."));
    if (request.is_limited
        && quota_.take(ascii_lowercase(request.content.to),
                       limits::mails_per_recipient, mono_now(self_))
             > 0)
      return failed_task<frame::reply>(error_with(errc::rate_limited));
    pending_mail mail{request};
    auto result = mail.result.get_task();
    // Somebody is waiting for every other email, so digests go last.
    const auto first_digest = std::ranges::find_if(
      waiting_, [](const auto& other) { return other.request.is_digest; });
    waiting_.insert(request.is_digest ? waiting_.end() : first_digest,
                    std::move(mail));
    send_waiting();
    return result;
  }

  void send_waiting() {
    while (!waiting_.empty()
           && in_flight_.size() < limits::smtp_connections_max) {
      auto mail = std::move(waiting_.front());
      waiting_.pop_front();
      auto settings = services_->settings.mail.get();
      if (settings.smtp_url.empty() || settings.from.empty()) {
        mail.result.fail(error_with(errc::forbidden, no_mail_text));
        continue;
      }
      if (settings.from_name.empty())
        settings.from_name = server_name_in_mail(services_->settings);
      mail.server = printable_authority(settings.smtp_url);
      auto request = outbound::make_smtp_request(mail.request.content, settings,
                                                 services_->now());
      in_flight_.emplace(++last_number_, std::move(mail));
      sender_->send(std::move(request),
                    [number = last_number_,
                     me = mailer_actor{self_}](outbound::response got) {
                      caf::anon_send(me, push_done{number, std::move(got)});
                    });
    }
  }

  void finish(const push_done& done) {
    const auto entry = in_flight_.extract(done.job);
    if (entry.empty())
      return;
    const auto& mail = entry.mapped();
    if (done.response.status == 200) {
      failures_.clear_all();
      mail.result.succeed(frame::done{});
    } else {
      report_failure(mail, done.response);
    }
    send_waiting();
  }

  /// Any user can provoke a rejection with a wrong address, so a rejection
  /// raises a warning only if it affects several users.
  void report_failure(const pending_mail& mail,
                      const outbound::response& response) {
    const bool is_permanent = response.status != 0;
    const auto evidence
      = is_permanent ? failure_evidence::one_user : failure_evidence::weak;
    failures_.record({mail.server, without_addresses(response.text), evidence,
                      mail.request.user},
                     mono_now(self_));
    if (!std::exchange(is_expiring_, true))
      expire_failures().detach();
    mail.result.fail(
      error_with(is_permanent || !mail.request.is_digest ? errc::refused
                                                         : errc::unavailable,
                 "The email was not sent: " + printable_cause(response.text)));
  }

  task<> expire_failures() {
    while (!failures_.is_empty()) {
      AWAIT(delay(self_, limits::failure_recheck));
      failures_.expire(mono_now(self_));
    }
    is_expiring_ = false;
  }

  mailer_actor::pointer self_;
  services_ptr services_;
  std::shared_ptr<outbound::sender> sender_;
  failure_monitor failures_{
    services_->status.problems, services_->events,
    "smtp_failed server=", cluster::check_ref{"smtp_failing"}};
  bool is_expiring_ = false;
  mail_quota quota_;
  std::deque<pending_mail> waiting_;
  std::map<std::uint64_t, pending_mail> in_flight_; // by request number
  std::uint64_t last_number_ = 0;
};

} // namespace

mailer_actor spawn_mailer(caf::actor_system& system, services_ptr services,
                          std::shared_ptr<outbound::sender> sender) {
  return system.spawn<mailer_actor::stateful_impl<mailer_state>>(
    std::move(services), std::move(sender));
}

} // namespace caucus
