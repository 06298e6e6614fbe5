// Registers people with an invite link.
//
// The link and the account are in different shards. So there are three steps:
// reserve a use for the name, create the account, join the group. After a crash
// between them, the same name can still register, or accept the link.
#include "actors/accounts/invite_link.hpp"

#include "actors/accounts/invite_lookup.hpp"

namespace caucus {

namespace {

account_task create_invited_account(account_steps& steps, invite_row invite,
                                    create_user row) {
  const auto shard = shard_of_invite(invite.code);
  // Each hash has a salt of its own, so it tells attempts apart.
  const invite_reservation use{row.user, stable_hash(row.password_hash) | 1};
  AWAIT(steps.commit(shard,
                     reserve_invite{invite.code, use, steps.services().now()}));
  const auto created = AWAIT_RESULT(steps.create_account(row));
  const auto code = created && !*created ? errc::user_exists : code_of(created);
  auto answer
    = code == errc::none ? account_success(row.user) : account_refusal(code);
  if (code == errc::none && invite.has_group()) {
    // The account exists, so this is a success even if the group refuses.
    const auto joined = AWAIT_RESULT(steps.ask_router(
      conv_call{invite.conv, row.user, {}, frame::invite_accept{invite.code}}));
    if (joined)
      answer.conv = invite.conv;
  } else if (created || code == errc::unavailable || code == errc::overloaded) {
    // After other errors the account may exist. Then, or if this fails, the use
    // stays counted, which is the safe side.
    AWAIT_RESULT(
      steps.commit(shard, settle_invite{invite.code, use, code == errc::none}));
  }
  co_return answer;
}

} // namespace

task<found_invite> find_invite(account_steps& steps, std::string code,
                               user_id viewer, errc if_unknown) {
  if (!valid_invite_code(code))
    co_return error_with(if_unknown, unknown_invite_text);
  const auto reply = AWAIT(
    steps.ask_router(make_invite_lookup(code, viewer, steps.services().now())));
  const auto* info = invite_in(reply);
  if (info == nullptr)
    co_return error_with(if_unknown, unknown_invite_text);
  const auto creator = AWAIT(steps.read_user(info->invite.creator));
  found_invite found{*info, creator};
  if (!steps.services().settings.get().invites.allows(found.invite, creator))
    found.mark_revoked();
  co_return found;
}

account_task preview_invite_link(account_steps& steps, std::string code) {
  const auto info = AWAIT(find_invite(steps, code, {}, errc::conv_not_found));
  auto answer = account_success(info.creator.user);
  auto& preview = answer.invite;
  preview.state = info.state;
  preview.creator_name = info.creator.name;
  // Whoever has a dead link must not follow what becomes of the group.
  if (info.state == invite_state::active) {
    preview.may_register
      = steps.services().settings.get().invites.may_register(info.creator.role);
    preview.title = info.title;
    if (info.invite.has_group())
      preview.members = info.members;
  }
  co_return answer;
}

account_task register_by_invite(account_steps& steps, net::credentials who) {
  const user_id user{who.user};
  const auto info
    = AWAIT(find_invite(steps, who.invite, user, errc::forbidden));
  const auto policy = steps.services().settings.get().invites;
  if (!admits(info.invite, info.state, user))
    co_return error_with(errc::forbidden, describe(info.state));
  if (!policy.may_register(info.creator.role))
    co_return error_with(errc::forbidden, invite_needs_account_text);
  create_user row{.user = user,
                  .name = who.name.empty() ? who.user : who.name,
                  .now_ms = steps.services().now()};
  // Where everybody may register, an account owes nothing to the link.
  if (policy.mode != registration::open) {
    row.provenance = info.invite.provenance;
    row.restricted = passes_on_restriction(info.creator);
  }
  // Looks for a taken name before the slow hash. Apply makes the final check.
  const auto owner = AWAIT(steps.find_credentials(user));
  if (owner)
    co_return error_with(errc::user_exists);
  row.password_hash
    = AWAIT(steps.passwords().hash({who.from, who.user}, who.password));
  co_return AWAIT(create_invited_account(steps, info.invite, row));
}

} // namespace caucus
