// State and helpers shared by the components of the conversation actor.
#pragma once

#include "actors/conversation/call_deadlines.hpp"
#include "actors/conversation/conversation_cache.hpp"
#include "actors/conversation/open_calls.hpp"
#include "actors/conversation/pacer.hpp"
#include "actors/messages/interfaces/conversation.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/messaging.hpp"
#include "actors/services/services.hpp"

namespace caucus {

/// A client request that has not received a response yet.
struct open_call {
  using promise = caf::typed_response_promise<frame::reply>;

  open_call(promise response, open_calls& calls, const user_id& user)
    : response(std::move(response)), counted(calls, user) {}

  /// Stops counting the request as in flight, and returns the promise on which
  /// to deliver or delegate the response.
  [[nodiscard]] promise take() {
    counted.release();
    return std::move(response);
  }

  promise response;
  open_calls::guard counted;
};
using reply_promise = std::shared_ptr<open_call>;

/// Holds the cached conversation, and provides helpers to respond to callers,
/// commit Raft commands and publish events. Used only by the owning actor.
class conversation_context {
public:
  using audience = conversation_cache::receivers;
  enum class load_phase { unloaded, loading, loaded };

  conversation_context(conversation_actor::pointer self, services_ptr services,
                       const conv_id& conv, shard_actor shard, log_term term)
    : self(self), services(std::move(services)),
      conv(conv), origin{shard_of(conv), term}, shard_(std::move(shard)) {}

  void finish(const reply_promise& promise, frame::reply reply);
  void reject(const reply_promise& promise, errc why, std::string text = {});
  void reject_for_overload(const reply_promise& promise);
  /// The caller gets errc::timeout after limits::command_timeout.
  void start_deadline(const reply_promise& promise);
  /// Fails overdue requests with errc::timeout. Their Raft commands may still
  /// commit, in which case members receive the events as usual.
  void on_deadline();
  /// Asks the shard actor for permission to stop, if no request is in flight.
  void retire_if_quiet();
  /// Stops this actor because its cache may be wrong: a Raft proposal's outcome
  /// is unknown, or the conversation was deleted. The next request spawns a new
  /// actor, which loads from disk once the shard has applied its Raft log.
  void abandon_state(errc why = errc::timeout);

  /// Sends a request and calls `f` with the response. Errors go to `promise`.
  template <class Actor, class Message, class F>
  void ask(const Actor& actor, Message message, const reply_promise& promise,
           F f) {
    self->request(actor, caf::infinite, std::move(message))
      .then(std::move(f), [this, promise](const caf::error& why) {
        reject(promise, to_errc(why), text_of(why));
      });
  }

  /// Proposes a Raft command to the local replica, and only in this actor's
  /// Raft term. If the command were forwarded to a newer leader, the
  /// conversation actor there would miss the result and keep a stale member
  /// list.
  template <class F>
  void commit(const command& command, F then, bool can_wait = false) {
    auto proposal = make_proposal(origin.shard, command, origin.term);
    proposal.can_wait = can_wait;
    propose_to(self, services->actors.replicas.at(origin.shard.value()),
               std::move(proposal), std::move(then));
  }

  /// Whether the Raft command was committed. If not, the caller gets the error.
  bool is_committed(const apply_result& result, const reply_promise& promise);
  /// Calls `then` if the new members exist and are below their conversation
  /// limit. Otherwise rejects the call. The caller is known to exist.
  void check_users(find_users query, const user_id& caller,
                   const reply_promise& promise, std::function<void()> then);
  /// Updates the caller's conversation list before responding. If the update
  /// fails, the outbox worker (which retries cross-shard updates) applies it
  /// later.
  void list_for_caller(const user_id& caller, membership_row membership,
                       const reply_promise& promise, frame::reply reply);
  /// Delivery metadata for an event that is stored at `seq` in the
  /// conversation's history.
  [[nodiscard]] net::outgoing ordered(message_seq seq) const;
  /// Delivery metadata for an ephemeral event, such as a typing indicator. A
  /// newer event of the same kind and user may replace it in a send queue.
  [[nodiscard]] net::outgoing ephemeral(std::string_view kind,
                                        const user_id& user) const;
  void send_event(const audience& receivers, const frame::event& event,
                  net::outgoing how);
  void send_frame(const audience& receivers, std::string json,
                  net::outgoing how, unix_ms arrived_ms = 0);
  /// The `conv.added` event. It lists the members, except in a large group.
  [[nodiscard]] frame::conv_added_event added_event() const;

  const conversation_actor::pointer self;
  const services_ptr services;
  const conv_id conv;
  const frame_origin origin;
  load_phase phase = load_phase::unloaded;
  /// Empty if the conversation is not loaded yet, or does not exist.
  std::optional<conversation_cache> cached;
  caucus::pacer pacer;
  open_calls calls;
  std::uint64_t handled = 0; // calls received so far; see `retire`
  // The rate-limit cost of loading the conversation, charged to the next
  // successful request.
  std::uint32_t uncharged_units = 0;
  /// Called by `abandon_state`, before the actor stops, to reject the requests
  /// that were never proposed to Raft. Those have certainly had no effect.
  std::function<void()> before_abandon;

private:
  void arm_timer();

  shard_actor shard_;
  call_deadlines<open_call::promise>
    deadlines_; // timeouts of the calls that wait for a commit
  bool timer_armed_ = false;
  bool retiring_ = false;
};

} // namespace caucus
