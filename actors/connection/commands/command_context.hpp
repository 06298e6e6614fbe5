// What all functions `run_in_connection` share.
#pragma once

#include "actors/connection/client_calls.hpp"
#include "actors/services/requests.hpp"
#include "model/rights/moderation.hpp"

namespace caucus {

using reply_task = task<frame::reply>;

/// One command that runs in its connection. The connection retries its calls,
/// and destroys its task when the client leaves.
struct command_context {
  const client_context& client;
  client_commands& commands;
  client_calls& calls;
  command_ref ref;
  person by;

  /// 0 during an upgrade, because older nodes could not read the command.
  [[nodiscard]] unix_ms time_for_mutes() const {
    return client.node().settings.cluster_version() >= version_1_0 ? now() : 0;
  }

  [[nodiscard]] unix_ms now() const { return client.node().now(); }

  void audit(const frame::op& op) const {
    commands.audit(ref, op, by.user == client.user ? user_id{} : by.user);
  }

  /// Gives the client the result of `work`.
  void respond(reply_task work) const;

  // The calls of `client_calls`, as tasks.
  reply_task call_conversation(const person& as, const conv_id& conv,
                               frame::op op) const;
  reply_task call_user(const user_id& user, frame::op op) const;
  reply_task call_list(read_list request) const;
  reply_task call_log(shard_id shard, const command& command) const;
  reply_task call_router(caf::message message) const;
};

/// For a `run_in_connection` that is no coroutine.
reply_task refuse_command(errc code, std::string_view text);

task<user_row> read_account(command_context context, user_id user);

/// Commits `make(privileged)`. As in `client_calls::escalate`, an admin first
/// tries with the rights of a member, and leaves a line if those are too few.
reply_task commit_or_escalate(command_context context, shard_id shard,
                              conv_id conv, frame::op op,
                              std::function<command(bool)> make);

/// A command that has a function `run_in_connection`, in any header.
template <class Request>
concept has_connection_handler
  = requires(command_context context, Request request) {
  run_in_connection(context, std::move(request));
};

/// A command with a `prepare_command` overload, which fills in internal fields
/// before the command is routed. A returned error rejects the command.
template <class Request>
concept needs_preparation
  = requires(const client_context& client, const person& by, Request& request) {
  prepare_command(client, by, request);
};

} // namespace caucus
