// Keeps each command of a client until it has its answer.
#include "actors/client/client_calls.hpp"

#include "actors/forward.hpp"
#include "actors/fresh_seed.hpp"

namespace caucus {

client_calls::client_calls(connection_actor::pointer self,
                           std::shared_ptr<const connection_world> world)
  : self_(self), world_(std::move(world)), rng_(fresh_seed()) {}

client_calls::~client_calls() = default;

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

} // namespace caucus
