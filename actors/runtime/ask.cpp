// Registers tasks in an actor's table of pending requests, which CAF clears
// when the actor terminates. Depends on the internals of CAF 0.18.
#include "actors/runtime/ask.hpp"

namespace caucus {

namespace {

/// A type-erased response handler. CAF's `then` would instantiate a separate
/// handler for each request.
class response_handler : public caf::detail::behavior_impl {
public:
  response_handler(tasks::unpacker unpack, caf::disposable timer)
    : unpack_(unpack), timer_(std::move(timer)) {}
  ~response_handler() override { timer_.dispose(); }

  using behavior_impl::invoke;
  bool invoke(caf::detail::invoke_result_visitor& handled,
              caf::message& response) override {
    std::any value;
    caf::error why;
    if (response.match_elements<caf::error>())
      why = response.get_as<caf::error>(0);
    else if (!unpack_(response, value))
      why = caf::sec::unexpected_response;
    source.finish(std::move(value), std::move(why));
    caf::message nothing;
    handled(nothing);
    return true;
  }

  tasks::producer source;

private:
  tasks::unpacker unpack_;
  caf::disposable timer_;
};

tasks::state_ptr expect_response(caf::scheduled_actor* self, caf::message_id id,
                                 caf::timespan timeout,
                                 tasks::unpacker unpack) {
  const auto handler = caf::make_counted<response_handler>(
    unpack, self->request_response_timeout(timeout, id));
  // Register no response handler after `quit`: a pending request would keep the
  // actor alive.
  if (!self->getf(caf::abstract_actor::is_shutting_down_flag))
    self->add_multiplexed_response_handler(
      id.response_id(), caf::behavior{caf::behavior::impl_ptr{handler}});
  return handler->source.shared;
}

} // namespace

tasks::state_ptr tasks::send_request(caf::scheduled_actor* self,
                                     const caf::strong_actor_ptr& receiver,
                                     caf::message message,
                                     caf::timespan timeout, unpacker unpack) {
  if (!receiver)
    return failed_task(caf::sec::request_receiver_down).release();
  const auto id = self->new_request_id(caf::message_priority::normal);
  receiver->enqueue(self->ctrl(), id, std::move(message), self->context());
  return expect_response(self, id, timeout, unpack);
}

/// Implements the delay as the timeout of a dummy request. With `run_delayed`,
/// the clock would own the coroutine, and keep it alive after the actor has
/// terminated.
task<> delay(caf::scheduled_actor* self, caf::timespan time) {
  const auto id = self->new_request_id(caf::message_priority::normal);
  AWAIT_RESULT(task<>{expect_response(self, id, time, tasks::unpack<void>)});
}

} // namespace caucus
