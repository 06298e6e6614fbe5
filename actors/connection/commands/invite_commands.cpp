// Implements the `invite.*` commands. Only joining a group involves the
// conversation actor. The other commands read or write the shard directly.
#include "actors/accounts/invite_lookup.hpp"
#include "actors/connection/commands/handlers.hpp"
#include "actors/connection/commands/shard_barrier.hpp"
#include "auth/stored_secrets.hpp"

#include <map>

namespace caucus {

namespace {

invite_policy invite_policy_of(const command_context& context) {
  return context.client.node().settings.get().invites;
}

/// Whether the caller has an old login, and their invite would admit users whom
/// a member's would not. `limit_old_login` cannot prevent that, because a link
/// gets its power from its creator's role at the time when it is used.
bool invite_needs_login(const command_context& context, bool has_group) {
  const auto policy = invite_policy_of(context);
  const bool admits_more = policy.may_invite(user_role::admin)
                           && !policy.members_invite
                           && (!has_group || policy.mode != registration::open
                               || policy.sso_needs_invite);
  return context.by.has_old_login
         && (admits_more
             || !own_rights(context.client.member_rights).has(right::invite));
}

/// Reading an invite code needs a recent login whenever creating it does.
bool is_code_withheld(const command_context& context,
                      const invite_row& invite) {
  return (context.by.has_old_login && invite.privileged)
         || invite_needs_login(context, invite.has_group());
}

task<frame::invite_info> look_up_invite(command_context context,
                                        std::string code_or_id) {
  const auto reply = AWAIT(context.call_list(
    make_invite_lookup(code_or_id, context.by.user, context.now(),
                       context.client.node().settings.cluster_version())));
  if (const auto* found = invite_in(reply))
    co_return *found;
  co_return error_with(errc::forbidden, unknown_invite_text);
}

/// The code derives from `cid` and the signing key, so that a retry finds its
/// link. The first attempt may have used the previous signing key.
task<std::string> choose_invite_code(command_context context, invite_row invite,
                                     std::string cid) {
  const auto keys = context.client.node().token_keys->all();
  if (!cid.empty() && keys.size() > 1) {
    const auto earlier = auth::make_invite_code(
      auth::token_authority{keys[1].bytes}, invite, cid);
    const auto reply = AWAIT(context.call_list(
      make_invite_lookup(earlier, context.by.user, context.now(),
                         context.client.node().settings.cluster_version())));
    if (invite_in(reply) != nullptr)
      co_return earlier;
  }
  co_return auth::make_invite_code(*context.client.services->tokens, invite,
                                   cid);
}

reply_task store_invite(command_context context, frame::invite_create request) {
  const auto creator = AWAIT(read_account(context, context.by.user));
  const auto& client = context.client;
  if (request.for_guests
      && !invite_policy_of(context).may_register(creator.role))
    co_return error_with(errc::forbidden,
                         "your invite links cannot register new users, so they "
                         "cannot create guests");
  invite_row invite{.conv = request.conv,
                    .creator = creator.user,
                    .created_ms = context.now(),
                    .max_uses = request.max_uses,
                    .provenance = client.provenance,
                    .for_guests = request.for_guests};
  // Also record the API keys whose holders could be logged in as this user, so
  // that the invite can be traced to a stolen key.
  merge_keys(invite.provenance,
             keys_behind_login(creator.grants, invite.created_ms));
  if (request.expires_s != 0)
    invite.expires_ms = invite.created_ms + unix_ms{request.expires_s} * 1000;
  const auto& tokens = *client.services->tokens;
  const auto code = AWAIT(choose_invite_code(context, invite, request.cid));
  invite.code = invite_id(code);
  invite.secret = auth::encrypt_secret(tokens, code);
  const auto make = [invite, rights = context.by.rights](bool privileged) {
    create_invite command{invite, rights};
    command.invite.privileged = privileged;
    return command;
  };
  AWAIT(commit_or_escalate(context, shard_of_invite(invite.code), invite.conv,
                           request, make));
  auto made = AWAIT(look_up_invite(context, code));
  made.invite.code = code;
  co_return made;
}

} // namespace

reply_task run_in_connection(command_context context,
                             frame::invite_create request) {
  const auto& policy = invite_policy_of(context);
  const bool has_group = !request.conv.value().empty();
  if (invite_needs_login(context, has_group))
    return reject_command(errc::login_too_old, {});
  if (!has_group && !policy.may_invite(context.by.role))
    return reject_command(errc::forbidden,
                          policy.mode == registration::closed
                            ? "registration is closed on this server"
                            : "only admins may invite users to this server");
  return store_invite(context, std::move(request));
}

reply_task run_in_connection(command_context context,
                             frame::invite_list request) {
  if (is_direct(request.conv))
    co_return error_with(errc::forbidden,
                         "this operation is only available in groups");
  if (context.by.role == user_role::admin)
    context.audit(request);
  const invites_query query{
    .creator
    = context.by.role == user_role::member ? context.by.user : user_id{},
    .conv = request.conv,
    .viewer = context.by.user,
    .now_ms = context.now(),
    .checks_group_right
    = context.client.node().settings.cluster_version() >= version_1_3};
  read_list list{query, request.after, request.limit};
  if (!request.conv.value().empty())
    list.shards = {shard_of(request.conv)};
  auto reply = AWAIT(context.call_list(std::move(list)));
  // Read the invite creators' accounts sequentially: a page of invites usually
  // has only a few distinct creators.
  std::map<user_id, user_row> creators;
  for (auto& info : get<frame::invite_page>(reply).invites) {
    auto& invite = info.invite;
    if (!creators.contains(invite.creator)) {
      context.commands.charge_cost(1);
      const auto creator = AWAIT(read_account(context, invite.creator));
      creators[invite.creator] = creator;
    }
    auth::decrypt_secret(*context.client.services->tokens, invite.secret,
                         invite.code);
    if (is_code_withheld(context, invite))
      invite.code = invite_id(invite.code);
    if (!invite_policy_of(context).allows(invite, creators[invite.creator],
                                          info.needs_own_right))
      info.mark_revoked();
  }
  co_return reply;
}

reply_task run_in_connection(command_context context,
                             frame::invite_revoke request) {
  if (request.id.size() != invite_id_size)
    co_return error_with(errc::forbidden, unknown_invite_text);
  const auto found = AWAIT(look_up_invite(context, request.id));
  const auto& invite = found.invite;
  const frame::invite_revoke named{request.id, invite.conv, invite.creator};
  // A restore undoes this, so operators need a record from which to repeat it.
  // A command with `as` has one already.
  if (context.by.user == context.client.user
      || context.by.role == user_role::service)
    context.audit(named);
  const auto make = [id = invite_id(invite.code), from = context.by.user,
                     now_ms = context.now()](bool privileged) {
    return revoke_invite{id, from, privileged, now_ms};
  };
  co_return AWAIT(commit_or_escalate(context, shard_of_invite(invite.code),
                                     invite.conv, named, make));
}

reply_task run_in_connection(command_context context,
                             frame::invite_accept request) {
  // A guest cannot join groups by themselves, but a link is an invitation.
  if (!own_rights(context.by.rights).has(right::start)) {
    if (context.by.has_old_login) // an admin, who has every permission
      co_return error_with(errc::login_too_old);
    const auto account = AWAIT(read_account(context, context.by.user));
    if (!account.is_guest
        || context.client.node().settings.get().denied_rights.has(right::start))
      co_return error_with(errc::forbidden, describe_missing(right::start));
  }
  if (!valid_invite_code(request.code))
    co_return error_with(errc::forbidden, unknown_invite_text);
  auto found = AWAIT(look_up_invite(context, request.code));
  if (found.is_member) { // a deposed leader may not know that the user has left
    AWAIT(pass_shard_barrier(context, shard_of_invite(request.code)));
    found = AWAIT(look_up_invite(context, request.code));
  }
  const auto& invite = found.invite;
  if (found.is_member) // an earlier attempt may have used up the invite
    co_return frame::invite_accepted{invite.conv};
  if (!admits(invite, found.state, context.by.user))
    co_return error_with(errc::forbidden, describe(found.state));
  const auto creator = AWAIT(read_account(context, invite.creator));
  if (!invite_policy_of(context).allows(invite, creator, found.needs_own_right))
    co_return error_with(errc::forbidden, describe(invite_state::revoked));
  // Join without admin privileges, so that only the invite grants access. An
  // invite without a group is not consumed, because the user already has an
  // account.
  if (invite.has_group())
    AWAIT(context.call_conversation(
      {.user = context.by.user, .rights = context.by.rights}, invite.conv,
      frame::invite_accept{invite.code}));
  co_return frame::invite_accepted{invite.conv};
}

} // namespace caucus
