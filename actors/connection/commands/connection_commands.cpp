// Implements the commands that change the state of the connection itself.
#include "actors/connection/client_authenticator.hpp"
#include "actors/connection/client_watches.hpp"
#include "actors/connection/commands/handlers.hpp"

namespace caucus {

/// The first `hello` is never queued: it goes to `client_authenticator`.
void run_in_connection(const command_context& context, const frame::hello&) {
  context.commands.fail(context.ref, {errc::already_hello, {}});
}

void run_in_connection(const command_context& context,
                       const frame::token_renew& request) {
  context.authenticator.on_renew(context.ref, request);
}

void run_in_connection(const command_context& context,
                       frame::session_set request) {
  const auto& client = context.client;
  client.self->send(client.services->relay,
                    connection_up{.user = client.user,
                                  .connection = client.connection,
                                  .node = client.node().actors.node,
                                  .is_active = request.is_active},
                    connection_actor{client.self});
  context.commands.respond(context.ref, frame::done{});
}

/// Becoming invisible already applies to the next command.
void on_queued(client_context& client, client_calls&, const user_id& user,
               const frame::presence_set& request) {
  if (request.status == presence_status::invisible && user == client.user)
    client.status = request.status;
}

void run_in_connection(const command_context& context,
                       frame::presence_watch request) {
  context.watches.watch(context.ref, context.by, std::move(request));
}

void run_in_connection(const command_context& context,
                       const frame::presence_unwatch& request) {
  context.watches.unwatch(context.ref, request);
}

} // namespace caucus
