// Messaging primitives that CAF's public API lacks. Most share a message's
// payload where CAF would copy it. They depend on the internals of CAF 0.18.
#pragma once

#include <caf/all.hpp>

#include <cstdint>
#include <optional>
#include <utility>

namespace caucus {

/// The message that `self` is handling. A copy of it shares the payload.
template <class Self>
[[nodiscard]] const caf::message& current_message(Self* self) {
  return self->current_mailbox_element()->payload;
}

/// Whether the mailbox has messages besides the current message.
template <class Self>
[[nodiscard]] bool has_queued_messages(Self* self) {
  return !self->mailbox().empty();
}

/// Sends `message` without a sender, and without checking its type.
template <class Self, class Handle>
void post_shared(Self* self, const Handle& dest, const caf::message& message) {
  caf::actor_cast<caf::abstract_actor*>(dest)->enqueue(
    nullptr, caf::make_message_id(), message, self->context());
}

/// Sends `message` from `self`, without checking its type.
template <class Self, class Handle>
void send_shared(Self* self, const Handle& dest, caf::message message) {
  caf::actor_cast<caf::abstract_actor*>(dest)->enqueue(
    self->ctrl(), caf::make_message_id(), std::move(message), self->context());
}

/// Forwards `message` to `dest`, which responds to the original sender. If
/// `message` is the argument of the current handler, both messages share one
/// payload, while CAF's `delegate` would copy it. So a message's body passes
/// the router and the shard without a copy.
template <class Self, class Handle, class Message>
auto forward(Self* self, const Handle& dest, const Message& message) ->
  typename caf::response_type<typename Handle::signatures,
                              Message>::delegated_type {
  auto* work = self->current_mailbox_element();
  if (!work->payload.template match_elements<Message>()
      || &work->payload.template get_as<Message>(0) != &message)
    return self->delegate(dest, message);
  caf::actor_cast<caf::abstract_actor*>(dest)->enqueue(
    caf::make_mailbox_element(std::move(work->sender), work->mid,
                              std::move(work->stages), work->payload),
    self->context());
  work->mid.mark_as_answered();
  return {};
}

// -- helpers for actors that forward messages of any type ---------------------

template <class Signatures>
struct signature_list;

template <template <class...> class List, class... Results, class... Messages>
struct signature_list<List<Results(Messages)...>> {
  static bool takes(const caf::message& message) noexcept {
    return message.size() == 1
           && ((message.type_at(0) == caf::type_id_v<Messages>) || ...);
  }
};

/// Calls `handle()` for each message in the interface `Handle` that the
/// behaviour of `self` does not match. `handle` must respond to requests
/// itself; see `take_request`.
template <class Handle, class Self, class Function>
void handle_all_of(Self* self, Function handle) {
  self->set_default_handler(
    [handle](caf::scheduled_actor* actor,
             caf::message& message) -> caf::skippable_result {
      if (!signature_list<typename Handle::signatures>::takes(message))
        return caf::print_and_drop(actor, message);
      handle();
      return caf::delegated<caf::message>{};
    });
}

/// A request that awaits its response. Unlike a promise, it does not allocate.
class open_request {
public:
  open_request(caf::strong_actor_ptr sender, caf::message_id id)
    : sender_(std::move(sender)), id_(id) {}

  template <class Self>
  void respond(Self* self, caf::message message) const {
    if (sender_)
      sender_->enqueue(self->ctrl(), id_.response_id(), std::move(message),
                       self->context());
  }

private:
  caf::strong_actor_ptr sender_;
  caf::message_id id_;
};

/// Takes responsibility for responding to the current message. Returns nullopt
/// if the message is not a request.
template <class Self>
[[nodiscard]] std::optional<open_request> take_request(Self* self) {
  auto& work = *self->current_mailbox_element();
  if (!work.mid.is_request())
    return std::nullopt;
  open_request request{work.sender, work.mid};
  work.mid.mark_as_answered();
  return request;
}

/// Sends a request whose response arrives as an ordinary message tagged with
/// `number`. `self` must derive from `with_numbered_responses`.
template <class Self, class Handle>
void request_numbered(Self* self, const Handle& dest, std::uint64_t number,
                      caf::message message) {
  caf::actor_cast<caf::abstract_actor*>(dest)->enqueue(
    self->ctrl(), caf::make_message_id(number), std::move(message),
    self->context());
}

/// An actor mixin that receives responses to `request_numbered` as
/// `Response{number, message}`. This avoids CAF's linear search for each
/// response handler, which is quadratic with many requests in flight.
/// `IsNumbered` distinguishes these numbers from CAF's own request ids.
template <class Base, class Response, bool (*IsNumbered)(std::uint64_t)>
class with_numbered_responses : public Base {
public:
  using Base::Base;
  using Base::enqueue;

  bool enqueue(caf::mailbox_element_ptr element,
               caf::execution_unit* unit) override {
    if (element->mid.is_response()) {
      const auto number = element->mid.request_id().integer_value();
      if (IsNumbered(number))
        element = caf::make_mailbox_element(
          std::move(element->sender), caf::make_message_id(), {},
          caf::make_message(Response{number, std::move(element->payload)}));
    }
    return Base::enqueue(std::move(element), unit);
  }
};

} // namespace caucus
