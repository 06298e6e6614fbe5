// Sends a client's commands on, retries them, and writes their answers.
#include "actors/client/client_calls.hpp"

#include "actors/client/command_cost.hpp"
#include "actors/fresh_seed.hpp"
#include "actors/messaging.hpp"
#include "net/frame_codec.hpp"

namespace caucus {

client_calls::client_calls(connection_actor::pointer self,
                           std::shared_ptr<const connection_world> world,
                           std::shared_ptr<net::outbox> out)
  : self_(self), world_(std::move(world)), out_(std::move(out)),
    rng_(fresh_seed()) {}

client_calls::~client_calls() = default;

// -- sending ------------------------------------------------------------------

void client_calls::call_conversation(rid_type rid, const person& by,
                                     conv_id conv, frame::op op,
                                     continuation then) {
  const bool is_page = asks_for_page(op);
  auto key = conv.value();
  conv_call call{std::move(conv), by.user, session_, std::move(op)};
  call.hidden = by.hidden;
  call.privileged = role_ != user_role::member;
  if (is_page)
    call.by = as_asker();
  begin(std::move(key),
        {caf::make_message(std::move(call)), rid, is_page, std::move(then)});
}

void client_calls::call_user(rid_type rid, const user_id& user, frame::op op,
                             continuation then) {
  const bool is_page = asks_for_page(op);
  const bool sets_status = std::holds_alternative<frame::presence_set>(op);
  user_call call{user, session_, std::move(op)};
  call.makers = makers_;
  if (is_page)
    call.by = as_asker();
  // One key for all changes of status, so that retries keep their order.
  const std::string key = user != user_ ? user.value()
                          : sets_status ? "presence"
                                        : "";
  begin(key,
        {caf::make_message(std::move(call)), rid, is_page, std::move(then)});
}

asker client_calls::as_asker() {
  if (!asker_)
    asker_ = asker::of_client();
  return asker_;
}

void client_calls::begin(std::string key, call call) {
  const auto now = mono_now(self_);
  call.asked_at = now;
  if (call.counts)
    ++in_flight_;
  if (call.is_page)
    ++pages_;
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

void client_calls::end(const call& done, const frame::reply* reply,
                       const caf::error& why) {
  if (done.counts)
    --in_flight_;
  if (done.is_page)
    --pages_;
  finish(done, reply, why);
}

void client_calls::send(calls::ticket id) {
  request_shared<frame::reply>(self_, world_->services->router,
                               calls_.call(id).message)
    .then(
      [this, id](const frame::reply& reply) {
        calls::tickets next;
        end(calls_.finish(id, true, next), &reply, {});
        send_all(next);
      },
      [this, id](const caf::error& why) { failed(id, why); });
}

void client_calls::failed(calls::ticket id, const caf::error& why) {
  auto code = to_errc(why);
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
    end(done, nullptr, code == to_errc(why) ? why : caf::make_error(code));
  }
  send_all(next);
}

void client_calls::answer_held(mono_ms now) {
  while (!held_.empty() && held_.begin()->first <= now) {
    const auto held = held_.extract(held_.begin());
    end(held.mapped().first, nullptr, held.mapped().second);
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
  self_->send(world_->relay, wake_me{static_cast<std::uint32_t>(wait)},
              connection_actor{self_});
}

// -- answering ----------------------------------------------------------------

void client_calls::answer(rid_type rid, const frame::reply& reply) {
  if (rid)
    push(net::encode_reply(*rid, reply));
}

void client_calls::fail(rid_type rid, frame::failure why) {
  if (why.text.empty())
    why.text = describe(why.code);
  if (why.code == errc::overloaded)
    why.code = errc::unavailable;
  if (why.code == errc::unavailable && why.retry_after_ms == 0) {
    std::uniform_int_distribution wait{in_ms(limits::unavailable_wait_min),
                                       in_ms(limits::unavailable_wait_max)};
    why.retry_after_ms = static_cast<std::uint32_t>(wait(rng_));
  }
  push(net::encode_failure(rid, why));
}

void client_calls::pass_error(rid_type rid, const caf::error& why) {
  fail(rid, {to_errc(why), text_of(why)});
}

void client_calls::push(std::string text) {
  if (out_)
    out_->push({std::make_shared<const std::string>(std::move(text)),
                net::traffic::control,
                {},
                {}});
}

} // namespace caucus
