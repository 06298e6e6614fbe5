// How an actor reaches another actor, a shard's log, or the sessions of users.
#pragma once

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/mailbox.hpp"
#include "actors/services/actor_registry.hpp"
#include "model/log/command.hpp"

#include <caf/all.hpp>

#include <functional>

namespace caucus {

// -- to another actor ---------------------------------------------------------

/// Handles the error of a request: passes its code and text on to `to`.
template <class T>
auto pass_error_to(caf::typed_response_promise<T> to) {
  return [to](const caf::error& why) mutable {
    to.deliver(caf::make_error(to_errc(why), text_of(why)));
  };
}

// -- to a shard's log ---------------------------------------------------------

[[nodiscard]] inline propose
make_proposal(shard_id shard, const command& command, log_term term = {}) {
  version_number needs = 0;
  auto bytes
    = std::make_shared<const std::string>(encode_command(command, needs));
  return {shard, std::move(bytes), term, needs};
}

/// Sends a proposal to the router or to a replica, and calls `f` as
/// `propose_command` does. It saves the allocations of a std::function, but
/// each caller takes long to compile.
template <class Self, class Handle, class F>
void propose_to(Self* self, const Handle& receiver, propose proposal, F f) {
  self->request(receiver, caf::infinite, std::move(proposal))
    .then([f](const apply_result& result) mutable { f(result); },
          [f](const caf::error& why) mutable {
            apply_result result;
            result.error = to_errc(why);
            result.reason = text_of(why);
            f(result);
          });
}

/// Asks the leader of `shard` to commit `command`, then calls `then` with
/// the result. If none came, it gets one whose `error` is `timeout` if the
/// outcome is unknown, or another code if nothing was done. There is no time
/// limit: a caller that answers a client must set its own. Coroutines use
/// `commit_command`.
void propose_command(caf::scheduled_actor* self, const actor_registry& actors,
                     shard_id shard, const command& command,
                     std::function<void(const apply_result&)> then);

// -- to sessions --------------------------------------------------------------

/// Sends a `fan_out` or a `revoke_sessions` to the relays of this node, and of
/// all nodes in reach that subscribe to it. `Self` is the sending actor.
template <class Self>
void publish(Self* self, const actor_registry& actors,
             const caf::message& message) { // one allocation for all
  for (const auto& relay : actors.relays)
    post_shared(self, relay, message);
  if (actors.broker && !actors.links.empty())
    send_shared(self, actors.broker, message);
}

/// Tells all clients of all nodes in reach to sync.
template <class Self>
void resync_all_clients(Self* self, const actor_registry& actors) {
  for (const auto& relay : actors.relays)
    self->send(relay, resync_clients{});
  actors.links.each([self](node_id, const link_actor& link) {
    self->send(link, resync_clients{});
  });
}

/// Ends the sessions whose tokens this user's row no longer allows.
template <class Self>
void end_sessions(Self* self, const actor_registry& actors,
                  const storage::credentials_row& row) {
  publish(self, actors,
          caf::make_message(revoke_sessions{row.user, row.tokens}));
}

/// Sends one frame to every session of `users`, on all threads of all nodes
/// that can be reached.
template <class Self>
void send_to_users(Self* self, const actor_registry& actors,
                   const fan_out& broadcast) {
  publish(self, actors, caf::make_message(broadcast));
}

/// An actor that answers `Message` with `R`.
template <class R, class Message>
using receiver = caf::typed_actor<caf::result<R>(Message)>;

/// Returns `local()` if `node` is this node, otherwise the link to it. Returns
/// null if the node is unknown or unreachable.
template <class R, class Message, class Local>
receiver<R, Message> find_receiver(const actor_registry& actors,
                                   std::optional<node_id> node, Local local) {
  if (!node)
    return {};
  if (*node == actors.node)
    return local();
  return actors.links.find(*node);
}

} // namespace caucus
