// Implements `conv.create` and `conv.join`.
#include "actors/connection/commands/handlers.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// The id of the conversation that the command creates.
conv_id new_conv_id(const client_context& client,
                    const frame::conv_create& request, const user_id& creator) {
  if (request.kind == conv_kind::group)
    return client.services->new_group(creator, request.cid);
  const auto other = std::ranges::find_if(
    request.members, [&](const user_id& user) { return user != creator; });
  return direct_conv_id(creator,
                        other == request.members.end() ? creator : *other);
}

} // namespace

/// Without an idempotency key, a new group's id is random, so no queued
/// command can refer to it.
std::string subject_of(const client_context& client, const user_id& user,
                       const frame::conv_create& request) {
  if (request.kind == conv_kind::group && request.cid.empty())
    return {};
  return new_conv_id(client, request, user).value();
}

void run_in_connection(const command_context& context,
                       frame::conv_create request) {
  const bool direct = request.kind == conv_kind::direct;
  const auto others = request.members.size()
                      - static_cast<std::size_t>(
                        std::ranges::count(request.members, context.by.user));
  if (direct && others > 1)
    return context.commands.fail(
      context.ref,
      {errc::bad_request, "a direct conversation has at most two members"});
  const auto conv = new_conv_id(context.client, request, context.by.user);
  if (direct)
    return context.calls.call_conversation(context.ref, context.by, conv,
                                           std::move(request));
  // The group id is unique to this command and its idempotency key. If the
  // group already exists, an earlier attempt created it, so report it as
  // created.
  context.calls.call_conversation(
    context.ref, context.by, conv, std::move(request),
    [&commands = context.commands, ref = context.ref,
     conv](const frame::reply* reply, const caf::error& why) {
      if (reply != nullptr)
        commands.respond(ref, frame::conv_created{conv, true});
      else
        commands.pass_error(ref, why);
    });
}

void run_in_connection(const command_context& context,
                       const frame::conv_join& request) {
  if (context.client.is_bot())
    return context.commands.fail(
      context.ref,
      {errc::forbidden,
       "a bot cannot join a group by itself: a member must add the bot"});
  context.calls.call_conversation(context.ref, context.by, request.conv,
                                  request);
}

} // namespace caucus
