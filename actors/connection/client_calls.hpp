// The calls that a client's commands cause, and their retries while a shard has
// no leader.
#pragma once

#include "actors/connection/call_scheduler.hpp"
#include "actors/connection/client_commands.hpp"
#include "actors/connection/open_typing.hpp"

namespace caucus {

/// Keeps the calls that have no answer yet. It sends none: the connection takes
/// those that are due, and reports their outcome.
///
/// Every command may be repeated: a message has its cid, a mark only moves
/// forward, a group has its id, other entries change nothing the second time,
/// and the rest reads or sets a value
/// (docs/internals/decisions/0008-retry-at-the-origin.md).
class client_calls {
public:
  /// Takes the outcome of a call: the answer, or null and the error.
  using continuation
    = std::function<void(const frame::reply*, const caf::error&)>;

  struct call {
    caf::message message; // shared with the actors that handle it
    command_ref ref;
    continuation then{}; // null: the client gets the outcome
    /// An admin's conv_call, which is sent again with the admin's rights if
    /// those of a member are not enough.
    bool may_escalate = false;
    caf::error held_error{}; // see `call_scheduler::hold`
  };

  using ticket = call_scheduler<call>::ticket;

  client_calls(client_context& client, client_commands& commands);
  client_calls(const client_calls&) = delete;
  client_calls& operator=(const client_calls&) = delete;
  ~client_calls();

  /// Call this before the first call: it takes this user's slot of the
  /// admission queue.
  void admit_as(const user_id& user);

  /// Readers skip the pages of a client that has left.
  void cancel_reads() { cancel_token_.leave(); }
  /// Tells others that the session no longer types. Waits for no answer.
  void end_typing();

  /// Sends a command to the conversation `conv`.
  void call_conversation(command_ref ref, const person& by, conv_id conv,
                         frame::op op, continuation then = {});

  /// Sends a command to the shard of `user`.
  void call_user(command_ref ref, const user_id& user, frame::op op,
                 continuation then = {});

  /// Sends a command to the shard of `by`, with that person's rights.
  void call_own_user(command_ref ref, const person& by, frame::op op,
                     continuation then = {});

  /// Reads a page of a list across shards. Sets `user` and `by` of the request.
  void call_list(command_ref ref, read_list request, continuation then = {});

  /// Commits a command that may be repeated, and that no actor needs to hear
  /// of. The reply is `frame::done`, or `frame::file_status` for `begin_file`.
  void call_log(command_ref ref, shard_id shard, const command& command,
                continuation then = {});

  /// Sends any call to the router, after earlier ones with the same key.
  void begin(std::string key, call call);

  /// Travels with reads of pages, so that readers skip them if the client left.
  [[nodiscard]] cancel_token cancellation();

  /// The calls to send to the router now, in this order. Report the outcome of
  /// each with `answered` or `failed`. Under overload some stay until then.
  [[nodiscard]] std::vector<ticket> take_due();
  [[nodiscard]] const caf::message& message_to_send(ticket id);
  void answered(ticket id, const frame::reply& reply);
  void failed(ticket id, const caf::error& why);

  /// Whether a call to `conv` has stayed for limits::call_wait_max.
  [[nodiscard]] bool is_behind(const conv_id& conv);

  [[nodiscard]] const call_scheduler<call>& scheduler() const {
    return scheduler_;
  }

  /// Call this at a tick: retries become due.
  void wake();

private:
  bool escalate(ticket id, errc why);
  void finish(const call& done, const frame::reply* reply,
              const caf::error& why);

  client_context& client_;
  client_commands& commands_;
  call_scheduler<call> scheduler_;
  open_typing typing_;
  cancel_token cancel_token_; // created for the first page
};

} // namespace caucus
