// Implements the `hook.*` commands.
#include "actors/connection/commands/handlers.hpp"
#include "auth/stored_secrets.hpp"

namespace caucus {

namespace {

/// Whether the caller has an old login, and their webhook could mention
/// everyone although a member's could not. As with `invite_needs_login`, a
/// webhook gets its permissions from its creator's role at the time when it is
/// used.
bool hook_needs_login(const command_context& context) {
  return context.by.has_old_login
         && !own_rights(context.client.member_rights).has(right::mention_all);
}

task<frame::hook_page> read_group_hooks(command_context context, conv_id conv) {
  const auto reply = AWAIT(context.call_list(
    {.query = hooks_query{.conv = conv, .viewer = context.by.user},
     .shards = {shard_of(conv)}}));
  auto page = get<frame::hook_page>(reply);
  for (auto& [hook, is_active] : page.hooks) {
    auth::decrypt_secret(*context.client.services->tokens, hook.secret,
                         hook.token);
    // The URL grants access. With an old login, an admin gets it only if their
    // role in the group is what keeps the webhook active.
    if (hook_needs_login(context)
        || (context.by.has_old_login && (hook.privileged || !is_active)))
      hook.token = hook.id();
  }
  co_return page;
}

const frame::hook_info* find_hook(const frame::hook_page& page,
                                  const std::string& id) {
  for (const auto& info : page.hooks)
    if (info.hook.id() == id)
      return &info;
  return nullptr;
}

} // namespace

reply_task run_in_connection(command_context context,
                             frame::hook_create request) {
  if (hook_needs_login(context))
    co_return error_with(errc::login_too_old);
  const auto creator = AWAIT(read_account(context, context.by.user));
  hook_row hook{.token = auth::new_hook_token(request.conv),
                .conv = request.conv,
                .name = request.name,
                .creator = creator.user,
                .created_ms = context.now(),
                .provenance = context.client.provenance};
  hook.secret
    = auth::encrypt_secret(*context.client.services->tokens, hook.token);
  hook.token = hook.id();
  // Also record the API keys whose holders could be logged in as this user, so
  // that the webhook can be traced to a stolen key.
  merge_keys(hook.provenance,
             keys_behind_login(creator.grants, hook.created_ms));
  const auto make = [hook, rights = context.by.rights](bool privileged) {
    create_hook command{hook, rights};
    command.hook.privileged = privileged;
    return command;
  };
  AWAIT(
    commit_or_escalate(context, shard_of(hook.conv), hook.conv, request, make));
  // Read the webhook back, because an earlier attempt may have created it with
  // a different token.
  const auto page = AWAIT(read_group_hooks(context, hook.conv));
  for (const auto& info : page.hooks)
    if (info.hook.name == hook.name && info.hook.creator == context.by.user)
      co_return info;
  co_return error_with(errc::forbidden, unknown_hook_text);
}

reply_task run_in_connection(command_context context,
                             frame::hook_list request) {
  AWAIT(context.call_conversation(context.by, request.conv, request));
  auto page = AWAIT(read_group_hooks(context, request.conv));
  for (auto& info : page.hooks) {
    context.commands.charge_cost(1);
    const auto creator = AWAIT(read_account(context, info.hook.creator));
    info.is_active = info.is_active && info.hook.is_backed_by(creator);
  }
  co_return page;
}

reply_task run_in_connection(command_context context,
                             frame::hook_revoke request) {
  return commit_or_escalate(
    context, shard_of(request.conv), request.conv, request,
    [request, from = context.by.user, now_ms = context.now()](bool privileged) {
      return revoke_hook{request.conv, request.id, from, privileged, now_ms};
    });
}

/// Only an inactive webhook can be adopted. Otherwise any group admin could
/// read another admin's secret URL.
reply_task run_in_connection(command_context context,
                             frame::hook_adopt request) {
  if (hook_needs_login(context))
    co_return error_with(errc::login_too_old);
  const auto listed
    = AWAIT(run_in_connection(context, frame::hook_list{request.conv}));
  const auto* found = find_hook(get<frame::hook_page>(listed), request.id);
  if (found == nullptr)
    co_return error_with(errc::forbidden, unknown_hook_text);
  if (found->is_active && found->hook.creator != context.by.user)
    co_return error_with(errc::conflict, "this webhook is still active");
  const auto adopter = AWAIT(read_account(context, context.by.user));
  adopt_hook change{.conv = request.conv,
                    .hook_id = request.id,
                    .before = found->hook.creator,
                    .from = adopter.user,
                    .provenance = context.client.provenance,
                    .rights = context.by.rights,
                    .now_ms = context.now()};
  merge_keys(change.provenance,
             keys_behind_login(adopter.grants, change.now_ms));
  const auto make = [change](bool privileged) {
    auto command = change;
    command.privileged = privileged;
    return command;
  };
  AWAIT(commit_or_escalate(context, shard_of(request.conv), request.conv,
                           request, make));
  const auto page = AWAIT(read_group_hooks(context, request.conv));
  if (const auto* adopted = find_hook(page, request.id))
    co_return *adopted;
  co_return error_with(errc::forbidden, unknown_hook_text);
}

reply_task run_in_connection(command_context context,
                             frame::user_hooks request) {
  const auto creator = AWAIT(read_account(context, request.user));
  auto reply = AWAIT(
    context.call_list({hooks_query{.creator = request.user}, request.after}));
  for (auto& info : get<frame::hook_page>(reply).hooks)
    info.is_active = info.is_active && info.hook.is_backed_by(creator);
  co_return reply;
}

} // namespace caucus
