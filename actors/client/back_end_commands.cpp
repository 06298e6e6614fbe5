// Runs the commands of back ends, which often need several calls.
#include "actors/client/back_end_commands.hpp"

#include "auth/password.hpp"
#include "model/limits.hpp"

#include <algorithm>

namespace caucus {

namespace {

void issue_token(client_calls& client, rid_type rid,
                 const frame::user_token& request, std::uint64_t epoch) {
  constexpr auto longest = in_ms(limits::token_lifetime);
  const auto now = client.world().services->now();
  auto expires = now + longest;
  if (request.ttl_s != 0)
    expires = now + std::min(longest, unix_ms{request.ttl_s} * 1000);
  expires -= expires % 1000; // a token stores whole seconds
  const auto token
    = client.world().tokens->issue({request.user, expires, {0, epoch}}, now);
  if (token.empty())
    return client.fail(rid, {errc::internal, {}});
  client.answer(rid, frame::token_made{request.user, token, expires});
}

void add_members(client_calls& client, rid_type rid, const person& by,
                 frame::conv_put request);

/// Runs one command on a group that exists, and then adds the members.
void change_group(client_calls& client, rid_type rid, const person& by,
                  frame::conv_put request, frame::op change) {
  const auto conv = request.conv;
  client.call_conversation(
    rid, by, conv, std::move(change),
    [&client, rid, by, request = std::move(request)](const frame::reply* reply,
                                                     const caf::error& why) {
      if (reply != nullptr)
        add_members(client, rid, by, request);
      else if (to_errc(why) == errc::conv_not_found && is_named(request.conv))
        // The group was just deleted. A retry creates it again.
        client.fail(rid, {errc::unavailable, {}});
      else
        client.pass_error(rid, why);
    });
}

/// Adds as many as one command may, and then the rest.
void add_members(client_calls& client, rid_type rid, const person& by,
                 frame::conv_put request) {
  auto& rest = request.members;
  if (rest.empty())
    return client.answer(rid, frame::conv_created{request.conv, false});
  const auto first = rest.end()
                     - static_cast<std::ptrdiff_t>(
                       std::min(rest.size(), limits::people_change_max));
  frame::conv_people people{request.conv, {first, rest.end()}, true};
  rest.erase(first, rest.end());
  change_group(client, rid, by, std::move(request), std::move(people));
}

} // namespace

// -- users and the event feed -------------------------------------------------

void run_for_back_end(client_calls& client, rid_type rid, const person&,
                      frame::user_put request) {
  const auto& hash = request.password_hash;
  if (hash && !hash->empty() && !auth::is_password_hash(*hash))
    return client.fail(
      rid, {errc::bad_request,
            "`password_hash` must be an argon2id hash of a moderate cost"});
  const auto user = request.user;
  client.call_user(rid, user, std::move(request));
}

void run_for_back_end(client_calls& client, rid_type rid, const person&,
                      frame::user_info request) {
  client.call_user(rid, request.user, request);
}

void run_for_back_end(client_calls& client, rid_type rid, const person&,
                      frame::user_list request) {
  client.begin({},
               {caf::make_message(list_users{std::move(request)}), rid, true});
}

/// The user may lose the role while the command waits for an event.
void run_for_back_end(client_calls& client, rid_type rid, const person&,
                      frame::event_list request) {
  auto then = [&client, rid](const frame::reply* reply, const caf::error& why) {
    if (reply == nullptr)
      client.pass_error(rid, why);
    else if (client.role() == user_role::member)
      client.fail(rid, {errc::forbidden, {}});
    else
      client.answer(rid, *reply);
  };
  list_events query{std::move(request), client.user(), client.as_asker()};
  client.begin(
    {}, {caf::make_message(std::move(query)), rid, true, std::move(then)});
}

// -- tokens for front ends ----------------------------------------------------

void run_for_back_end(client_calls& client, rid_type rid, const person&,
                      frame::user_token request) {
  client.call_user(
    rid, request.user, request,
    [&client, rid, request](const frame::reply* reply, const caf::error& why) {
      if (const auto* allowed = std::get_if<frame::token_made>(reply))
        issue_token(client, rid, request, allowed->epoch);
      else
        client.pass_error(rid, why);
    });
}

// -- groups -------------------------------------------------------------------

/// If there is nothing to delete, an earlier try may have succeeded.
void run_for_back_end(client_calls& client, rid_type rid, const person& by,
                      frame::conv_delete request) {
  auto then = [&client, rid](const frame::reply* reply, const caf::error& why) {
    if (reply != nullptr || to_errc(why) == errc::conv_not_found)
      client.answer(rid, frame::done{});
    else
      client.pass_error(rid, why);
  };
  client.call_conversation(rid, by, request.conv, request, std::move(then));
}

/// `conv.put` is a chain of commands. Each changes nothing the second time,
/// so a retry after a lost answer is safe.
void run_for_back_end(client_calls& client, rid_type rid, const person& by,
                      frame::conv_put request) {
  if (auto people = people_in(request.conv);
      !people.empty()
      && std::ranges::all_of(people, valid_user_id, &user_id::value)
      && client.role() == user_role::service && request.members.empty()
      && !request.title && !request.open && !request.data)
    return client.call_conversation(
      rid, by, request.conv,
      frame::conv_create{
        .kind = conv_kind::direct, .members = std::move(people), .title = {}});
  frame::conv_update update{request.conv, request.title, request.open,
                            request.data};
  if (!is_named(request.conv)) // only a back end's own ids can be new
    return change_group(client, rid, by, std::move(request), std::move(update));
  frame::conv_create create{.kind = conv_kind::group,
                            .members = request.members,
                            .title = request.title.value_or(""),
                            .open = request.open.value_or(false),
                            .data = request.data.value_or("")};
  const auto conv = request.conv;
  auto then = [&client, rid, by, request = std::move(request),
               update = std::move(update)](const frame::reply* reply,
                                           const caf::error& why) {
    if (reply == nullptr)
      return client.pass_error(rid, why);
    const auto* made = std::get_if<frame::conv_created>(reply);
    if (made != nullptr && made->created)
      client.answer(rid, *reply);
    else
      change_group(client, rid, by, request, update);
  };
  client.call_conversation(rid, by, conv, std::move(create), std::move(then));
}

} // namespace caucus
