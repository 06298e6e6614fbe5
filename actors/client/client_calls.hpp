// Sends a client's commands to their owners, retries them while their shard has
// no leader, and writes their answers.
#pragma once

#include "actors/client/connection.hpp"
#include "actors/client/pending_calls.hpp"
#include "actors/client/rights.hpp"
#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "model/limits.hpp"

#include <random>

namespace caucus {

/// The command that a call or an answer belongs to. Default: none, because the
/// node asks by itself.
struct command_ref {
  /// The id that the client gave the command. Empty: it wants no answer.
  std::optional<std::uint64_t> rid{};
  std::uint64_t ticket = 0; // in `command_order`; 0: it was never added
  bool is_page = false;     // the answer may have hundreds of kilobytes
};

/// The part of a connection that runs commands: it knows whose they are, keeps
/// the calls that have no answer yet, and writes to the socket.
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
    mono_ms asked_at = 0;
  };

  /// Sends a command to the conversation `conv`.
  void call_conversation(command_ref ref, const person& by, conv_id conv,
                         frame::op op, continuation then = {});

  /// Sends a command to the shard of `user`.
  void call_user(command_ref ref, const user_id& user, frame::op op,
                 continuation then = {});

  /// Sends any call to the router, after earlier ones with the same key.
  void begin(std::string key, call call);

  /// Travels with reads of pages, so that readers skip them if the client left.
  [[nodiscard]] cancel_token cancellation();

  /// These three write the answer to the client, and end the command: call
  /// exactly one of them. `fail` and `pass_error` add the standard text if the
  /// error has none.
  void answer(command_ref ref, const frame::reply& reply);
  void fail(command_ref ref, frame::failure why);
  void pass_error(command_ref ref, const caf::error& why);

  [[nodiscard]] const connection_services& services() const noexcept {
    return *services_;
  }
  [[nodiscard]] const user_id& user() const noexcept { return user_; }
  [[nodiscard]] user_role role() const noexcept { return role_; }

protected:
  client_calls(connection_actor::pointer self,
               std::shared_ptr<const connection_services> services,
               std::shared_ptr<net::frame_sink> out);

  client_calls(const client_calls&) = delete;
  client_calls& operator=(const client_calls&) = delete;
  virtual ~client_calls();

  /// Ends each call, with the answer, or with null and the error.
  virtual void finish(const call& done, const frame::reply* reply,
                      const caf::error& why)
    = 0;

  /// The command has its answer, which has this size.
  virtual void end_command(command_ref ref, std::size_t bytes) = 0;

  /// Writes a line about this session to the audit log.
  void audit(const frame::op& op, const user_id& as) const;

  /// Sends an answer or an event of the session itself to the client.
  void push(std::string text);

  /// Call this at a tick: retries what is due.
  void wake();

  connection_actor::pointer self_;
  std::shared_ptr<const connection_services> services_;
  std::shared_ptr<net::frame_sink> out_; // null: the socket is gone
  user_id user_;                         // empty before hello
  session_id session_;
  cancel_token cancel_token_; // created for the first page
  /// The keys behind the rights of a service or an admin. Empty for members.
  key_list makers_;
  user_role role_ = user_role::member;
  std::uint16_t requests_ = 0; // sent to the router, and without an answer
  bool closing_ = false;       // nothing more is done for this client

private:
  using calls = pending_calls<call>;

  void send(calls::ticket id);
  void name_earlier_message(calls::ticket id);
  bool escalate(calls::ticket id, errc why);
  void failed(calls::ticket id, const caf::error& why);
  void answer_held(mono_ms now);
  void send_all(const calls::tickets& ids);

  /// Uses the relay's timer, which all connections of the thread share.
  void arm_tick();

  std::minstd_rand rng_;
  calls calls_;
  /// Errors that wait for a fixed time after the command. Key: when to send.
  std::multimap<mono_ms, std::pair<call, caf::error>> held_;
  std::optional<mono_ms> tick_at_;
};

} // namespace caucus
