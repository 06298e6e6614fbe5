// Awaitable actor requests and delays.
#pragma once

#include "actors/runtime/task.hpp"

#include <caf/all.hpp>

namespace caucus {

namespace tasks {

/// Moves a response into `value`. Returns false if it has the wrong type.
using unpacker = bool (*)(caf::message& response, std::any& value);

template <class T>
bool unpack(caf::message& response, std::any& value) {
  if constexpr (!std::is_void_v<T>) {
    if (!response.match_elements<T>())
      return false;
    value = std::move(response.get_mutable_as<T>(0));
  }
  return true;
}

state_ptr send_request(caf::scheduled_actor* self,
                       const caf::strong_actor_ptr& receiver,
                       caf::message message, caf::timespan timeout,
                       unpacker unpack);

} // namespace tasks

/// The response type of actor interface `Handle` for `Message`.
template <class Handle, class Message>
using response_t = caf::detail::tl_head_t<
  caf::response_type_t<typename Handle::signatures, Message>>;

/// Sends a request immediately. A null `receiver` fails like a terminated
/// actor, which `to_errc` maps to `unavailable`.
template <class Handle, class Message>
task<response_t<Handle, Message>> ask(caf::scheduled_actor* self,
                                      const Handle& receiver, Message message,
                                      caf::timespan timeout = caf::infinite) {
  using response = response_t<Handle, Message>;
  return task<response>{tasks::send_request(
    self, caf::actor_cast<caf::strong_actor_ptr>(receiver),
    caf::make_message(std::move(message)), timeout, tasks::unpack<response>)};
}

/// Like `ask`, but shares the payload of `message`, which the caller keeps for
/// retries. The types of the message and the response are not checked.
template <class Response, class Handle>
task<Response> ask_shared(caf::scheduled_actor* self, const Handle& receiver,
                          const caf::message& message) {
  return task<Response>{
    tasks::send_request(self, caf::actor_cast<caf::strong_actor_ptr>(receiver),
                        message, caf::infinite, tasks::unpack<Response>)};
}

/// Completes after `time`. The actor handles other messages in the meantime.
task<> delay(caf::scheduled_actor* self, caf::timespan time);

} // namespace caucus
