// Sends a client's commands on, retries them, and writes their answers.
#include "actors/client/client_calls.hpp"

#include "actors/runtime/fresh_seed.hpp"
#include "actors/services/messaging.hpp"
#include "net/protocol/frame_codec.hpp"

namespace caucus {

namespace {

/// The call if it sends a message to a conversation, else null.
const conv_call* as_send(const client_calls::call& call) {
  if (!call.message.match_elements<conv_call>())
    return nullptr;
  const auto& sent = call.message.get_as<conv_call>(0);
  return std::holds_alternative<frame::msg_send>(sent.op) ? &sent : nullptr;
}

} // namespace

client_calls::client_calls(connection_actor::pointer self,
                           std::shared_ptr<const connection_services> services,
                           std::shared_ptr<net::frame_sink> out)
  : self_(self), services_(std::move(services)), out_(std::move(out)),
    rng_(fresh_seed()) {}

client_calls::~client_calls() = default;

// -- sending ------------------------------------------------------------------

void client_calls::call_conversation(command_ref ref, const person& by,
                                     conv_id conv, frame::op op,
                                     continuation then) {
  const bool may_escalate
    = by.role == user_role::admin && !by.needs_role && !is_direct(conv);
  auto key = conv.value();
  conv_call call{std::move(conv), by.user, session_, std::move(op)};
  call.hidden = by.hidden;
  call.privileged = by.role == user_role::service || by.needs_role;
  if (ref.is_page)
    call.by = cancellation();
  begin(std::move(key), {caf::make_message(std::move(call)), ref,
                         std::move(then), may_escalate});
}

void client_calls::call_user(command_ref ref, const user_id& user, frame::op op,
                             continuation then) {
  const bool is_page = frame::declaration_of(op).is_paged;
  user_call call{user, session_, std::move(op)};
  call.makers = makers_;
  if (is_page)
    call.by = cancellation();
  begin(user.value(),
        {caf::make_message(std::move(call)), ref, std::move(then)});
}

cancel_token client_calls::cancellation() {
  if (!cancel_token_)
    cancel_token_ = cancel_token::of_client();
  return cancel_token_;
}

void client_calls::begin(std::string key, call call) {
  const auto now = mono_now(self_);
  call.asked_at = now;
  const auto id = calls_.add(std::move(key), std::move(call), now);
  if (calls_.ready(id))
    send(id);
}

void client_calls::wake() {
  tick_at_.reset();
  answer_held(mono_now(self_));
  send_all(calls_.wake(mono_now(self_)));
  arm_tick();
}

void client_calls::send(calls::ticket id) {
  if (!out_)
    return;
  name_earlier_message(id);
  ++requests_;
  request_shared<frame::reply>(self_, services_->node_services->router,
                               calls_.call(id).message)
    .then(
      [this, id](const frame::reply& reply) {
        --requests_;
        calls::tickets next;
        finish(calls_.finish(id, true, next), &reply, {});
        send_all(next);
      },
      [this, id](const caf::error& why) {
        --requests_;
        failed(id, why);
      });
}

/// Messages do not wait for each other's answers. So a message names the one
/// before it, and the store refuses it while that one waits for a retry.
void client_calls::name_earlier_message(calls::ticket id) {
  auto& own = calls_.call(id);
  const auto* send = as_send(own);
  if (send == nullptr)
    return;
  std::optional<message_key> key;
  if (const auto* earlier = calls_.earlier(id, as_send)) {
    const auto* before = as_send(*earlier);
    key = {before->user, std::get<frame::msg_send>(before->op).cid};
  }
  if (key || send->follows)
    own.message.get_mutable_as<conv_call>(0).follows = std::move(key);
}

/// Like `sudo`: an admin who chats leaves no line in the audit log, and one who
/// does what a member may not do always leaves one. True if the call goes on.
bool client_calls::escalate(calls::ticket id, errc why) {
  auto& own = calls_.call(id);
  if (closing_ || (why != errc::conv_not_found && why != errc::forbidden)
      || !std::exchange(own.may_escalate, false))
    return false;
  auto& call = own.message.get_mutable_as<conv_call>(0);
  call.privileged = true;
  audit(call.op, call.user == user_ ? user_id{} : call.user);
  send(id);
  return true;
}

void client_calls::audit(const frame::op& op, const user_id& as) const {
  services_->node_services->audit.add(user_.value(), to_string(role_),
                                      audit_text(op, as));
}

void client_calls::failed(calls::ticket id, const caf::error& why) {
  auto code = to_errc(why);
  if (escalate(id, code))
    return;
  if (!closing_ && calls_.failed(id, code, mono_now(self_), rng_)) {
    arm_tick();
    return;
  }
  calls::tickets next;
  auto done = calls_.finish(id, !retryable(code), next);
  if (code == errc::conv_not_found && !closing_) {
    // A fixed delay, so that the time does not reveal whether it exists.
    const auto due = done.asked_at + in_ms(limits::not_found_time);
    held_.emplace(due, std::pair{std::move(done), why});
    arm_tick();
  } else {
    finish(done, nullptr, code == to_errc(why) ? why : caf::make_error(code));
  }
  send_all(next);
}

void client_calls::answer_held(mono_ms now) {
  while (!held_.empty() && held_.begin()->first <= now) {
    const auto held = held_.extract(held_.begin());
    finish(held.mapped().first, nullptr, held.mapped().second);
  }
}

void client_calls::send_all(const calls::tickets& ids) {
  for (const auto id : ids)
    send(id);
}

void client_calls::arm_tick() {
  auto due = calls_.due();
  if (!held_.empty())
    due = std::min(due.value_or(held_.begin()->first), held_.begin()->first);
  if (!due || (tick_at_ && *tick_at_ <= *due))
    return;
  tick_at_ = due;
  const auto wait = std::max<mono_ms>(*due - mono_now(self_), 1);
  self_->send(services_->relay, wake_me{static_cast<std::uint32_t>(wait)},
              connection_actor{self_});
}

// -- answering ----------------------------------------------------------------

void client_calls::answer(command_ref ref, const frame::reply& reply) {
  // A page has its price even if nobody wants it.
  auto text = ref.rid || ref.is_page
                ? net::encode_reply(ref.rid.value_or(0), reply)
                : std::string{};
  const auto bytes = text.size();
  if (ref.rid)
    push(std::move(text));
  end_command(ref, bytes);
}

void client_calls::fail(command_ref ref, frame::failure why) {
  if (why.text.empty())
    why.text = describe(why.code);
  if (why.code == errc::overloaded)
    why.code = errc::unavailable;
  if (why.code == errc::unavailable && why.retry_after_ms == 0) {
    std::uniform_int_distribution wait{in_ms(limits::unavailable_wait_min),
                                       in_ms(limits::unavailable_wait_max)};
    why.retry_after_ms = static_cast<std::uint32_t>(wait(rng_));
  }
  push(net::encode_failure(ref.rid, why));
  end_command(ref, 0);
}

void client_calls::pass_error(command_ref ref, const caf::error& why) {
  fail(ref, {to_errc(why), text_of(why)});
}

void client_calls::push(std::string text) {
  if (out_)
    out_->push({std::make_shared<const std::string>(std::move(text)),
                net::traffic::control,
                {},
                {}});
}

} // namespace caucus
