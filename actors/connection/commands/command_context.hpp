// Shared helpers for the `run_in_connection` command handlers.
#pragma once

#include "actors/connection/client_calls.hpp"
#include "actors/services/requests.hpp"
#include "model/rights/moderation.hpp"

namespace caucus {

class client_authenticator;
class client_watches;
class open_typing;

using reply_task = task<frame::reply>;

/// The context of a command that the connection executes itself. Its internal
/// requests are retried automatically, and its task is destroyed when the
/// client disconnects.
struct command_context {
  const client_context& client;
  client_commands& commands;
  client_calls& calls;
  client_authenticator& authenticator;
  client_watches& watches;
  open_typing& typing;
  command_ref ref;
  acting_user by;

  [[nodiscard]] unix_ms now() const { return client.node().now(); }

  void audit(const frame::op& op) const {
    commands.audit(ref, op, by.user == client.user ? user_id{} : by.user);
  }

  /// Sends the result of `work` to the client.
  void respond(reply_task work) const;

  // Awaitable versions of the `client_calls` methods.
  reply_task call_conversation(const acting_user& as, const conv_id& conv,
                               frame::op op) const;
  reply_task call_user(const user_id& user, frame::op op) const;
  reply_task call_list(read_list request) const;
  reply_task call_log(shard_id shard, const command& command) const;
  reply_task call_router(caf::message message,
                         std::size_t response_bytes) const;
};

/// Returns a failed task, for handlers that are not coroutines.
reply_task reject_command(errc code, std::string_view text);

task<user_row> read_account(command_context context, user_id user);

/// False also if the conversation does not exist.
task<bool> is_group_dm(command_context context, conv_id conv);

/// Commits the Raft command `make(privileged)`. As in `client_calls::escalate`,
/// an admin's command first runs with member permissions. If that is rejected,
/// it is audited and runs again with admin permissions.
reply_task commit_or_escalate(command_context context, shard_id shard,
                              conv_id conv, frame::op op,
                              std::function<command(bool)> make);

} // namespace caucus
