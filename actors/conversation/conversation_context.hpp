// What the parts of a conversation's actor share.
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

/// A call that waits for its answer.
struct open_call {
  using promise = caf::typed_response_promise<frame::reply>;

  open_call(promise answer, open_calls& calls, const user_id& user)
    : answer(std::move(answer)), counted(calls, user) {}

  /// Ends the call. Deliver or delegate the result.
  [[nodiscard]] promise take() {
    counted.release();
    return std::move(answer);
  }

  promise answer;
  open_calls::guard counted;
};
using reply_promise = std::shared_ptr<open_call>;

/// The conversation as it is on disk, and the ways to answer a caller, to
/// commit a command, and to tell the members. Only its actor uses it.
class conversation_context {
public:
  using audience = conversation_cache::receivers;
  enum class load_phase { unloaded, loading, loaded };

  conversation_context(conversation_actor::pointer self, services_ptr services,
                       const conv_id& conv, shard_actor shard, log_term term)
    : self(self), services(std::move(services)),
      conv(conv), origin{shard_of(conv), term}, shard_(std::move(shard)) {}

  void finish(const reply_promise& promise, frame::reply reply);
  void refuse(const reply_promise& promise, errc why, std::string text = {});
  void refuse_for_overload(const reply_promise& promise);
  /// The caller gets errc::timeout after limits::command_timeout.
  void start_deadline(const reply_promise& promise);
  /// Only the callers give up. The members still hear of what is committed.
  void on_deadline();
  /// Asks the shard whether this actor may end, unless a call is open.
  void retire_if_quiet();
  /// Ends this actor, because its state may be wrong: the outcome of a proposal
  /// is unknown, or the conversation was deleted. The next call starts a new
  /// actor from disk, after the shard has applied its log.
  void abandon_state();

  /// Calls `f` with the answer. If there is none, the caller gets the error.
  template <class Actor, class Message, class F>
  void ask(const Actor& actor, Message message, const reply_promise& promise,
           F f) {
    self->request(actor, caf::infinite, std::move(message))
      .then(std::move(f), [this, promise](const caf::error& why) {
        refuse(promise, to_errc(why), text_of(why));
      });
  }

  /// Proposes to this node's replica, in this actor's term. The actor of a
  /// newer leader would not learn of the result, and its members would be out
  /// of date.
  template <class F>
  void commit(const command& command, F then) {
    propose_to(self, services->actors.replicas.at(origin.shard.value()),
               make_proposal(origin.shard, command, origin.term),
               std::move(then));
  }

  /// Whether the proposal was committed. If not, the caller gets the error.
  bool is_committed(const apply_result& result, const reply_promise& promise);
  /// Calls `then` if the new members exist and have room for one more
  /// conversation, or refuses the call. The caller is known to exist.
  void check_users(find_users query, const user_id& caller,
                   const reply_promise& promise, std::function<void()> then);
  /// Updates the caller's own list of conversations, and then answers. If that
  /// fails, the outbox does it later.
  void list_for_caller(const user_id& caller, membership_row membership,
                       const reply_promise& promise, frame::reply reply);
  /// For a frame that has a `seq` in the conversation's log.
  [[nodiscard]] net::outgoing ordered(message_seq seq) const;
  /// For a frame that the user's next one of this kind may replace.
  [[nodiscard]] net::outgoing ephemeral(std::string_view kind,
                                        const user_id& user) const;
  void send_event(const audience& receivers, const frame::event& event,
                  net::outgoing how);
  void send_frame(const audience& receivers, std::string json,
                  net::outgoing how, unix_ms arrived_ms = 0);
  /// The event for new members. Lists the people, unless the group is large.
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
  std::uint64_t handled = 0;      // as in `retire`
  std::uint32_t unpaid_units = 0; // the price of loading, for the next answer
  /// Refuses the calls that were never proposed, and so have a known outcome.
  std::function<void()> before_abandon;

private:
  void arm_timer();

  shard_actor shard_;
  call_deadlines<open_call::promise>
    deadlines_; // of calls that wait for a commit
  bool timer_armed_ = false;
  bool retiring_ = false;
};

} // namespace caucus
