// Maps the users of identity providers to accounts, for SSO and external JWTs.
//
// Only the identity stored in an account grants access. The mapping in the
// identity's shard is an index, which is written last and may be stale.
#include "actors/accounts/sso/identity_links.hpp"

#include "actors/services/messaging.hpp"
#include "auth/oidc/code_flow.hpp"

namespace caucus {

namespace {

template <class Message>
auto ask_linking(const link_context& at, Message message) {
  return ask_with_retries(at.self, at.services->actors.router,
                          std::move(message), retry_policy{mono_now(at.self)});
}

task<apply_result> commit_linking(const link_context& at, shard_id shard,
                                  const command& change) {
  return require_applied(ask_linking(at, make_proposal(shard, change)));
}

/// Returns an empty row if there is none.
task<storage::credentials_row> read_row_or_empty(link_context at,
                                                 read_credentials query) {
  const auto row = AWAIT_RESULT(ask_linking(at, query));
  if (!row && code_of(row) != errc::user_not_found)
    co_return row.error();
  co_return row ? *row : storage::credentials_row{};
}

/// Returns the user that the identity is mapped to afterwards, if any.
task<user_id> commit_mapping(link_context at, bind_identity change) {
  const auto result
    = AWAIT(commit_linking(at, shard_of_identity(change.identity), change));
  const auto* mapped = result.as<identity_result>();
  co_return mapped != nullptr ? mapped->user : user_id{};
}

task<user_id> read_mapping(link_context at, std::string identity) {
  const auto row = AWAIT(read_row_or_empty(at, {user_id{identity}, true}));
  co_return row.user;
}

task<identity_link> read_identity_link(link_context at, std::string identity) {
  identity_link link{identity};
  link.mapped = AWAIT(read_mapping(at, identity));
  if (link.mapped.value().empty())
    co_return link;
  const auto row = AWAIT(read_row_or_empty(at, {link.mapped}));
  const bool is_lost = row.user != link.mapped; // in a disaster recovery
  if (row.identity == identity || row.tokens.disabled || is_lost)
    link.account = row;
  co_return link;
}

bool is_hash_of_any(std::uint64_t hash, const std::vector<std::string>& names) {
  return std::ranges::count(names, hash, issuer_hash) > 0;
}

// -- external JWTs ------------------------------------------------------------

task<auth::claims> enter_with_jwt(auth::claims who,
                                  storage::credentials_row account) {
  if (account.user.value().empty() || account.tokens.disabled
      || !account.tokens.is_current(who.token))
    co_return error_with(errc::bad_token);
  who.user = account.user;
  who.token.issuer = 0;
  who.token.epoch = account.tokens.epoch;
  who.token.is_unlisted = true;
  co_return who;
}

/// Links an unmapped identity to the account that the JWT names, and creates
/// that account if necessary. If an SSO login races with this, the first
/// mapping wins.
task<identity_link> link_named_account(link_context at, auth::claims who,
                                       identity_link link) {
  const auto& settings = at.services->settings;
  const sso_login creation{.user = who.user,
                           .identity = link.identity,
                           .creates = true,
                           .claims = true,
                           .now_ms = at.services->now(),
                           .restricted
                           = settings.get().restricts_provider_users,
                           .group_level = settings.group_level(),
                           .jwt_issuer = who.token.issuer};
  const auto made
    = AWAIT_RESULT(commit_linking(at, shard_of(who.user), creation));
  if (made)
    AWAIT(commit_mapping(at, {link.identity, who.user, link.mapped}));
  else if (code_of(made) != errc::user_exists
           && code_of(made) != errc::forbidden)
    co_return made.error();
  co_return AWAIT(read_identity_link(at, link.identity));
}

// -- changes by an operator ---------------------------------------------------

/// Returns whether the account changed. Closes its revoked connections in
/// either case, because an earlier attempt may have failed after the commit.
task<bool> commit_identity(link_context at, set_identity change) {
  change.now_ms = at.services->now();
  const auto result = AWAIT(commit_linking(at, shard_of(change.user), change));
  const auto row = AWAIT(ask_linking(at, read_credentials{change.user}));
  close_revoked_connections(at.self, at.services->actors, row);
  co_return result.fresh;
}

task<identity_link> find_requested_link(link_context at, link_request request,
                                        std::string own_identity) {
  if (request.from.value().empty()) {
    const auto issuer = request.issuer.empty()
                          ? at.services->settings.issuers.get().sso_issuer
                          : request.issuer;
    if (issuer.empty())
      co_return error_with(errc::conflict,
                           "SSO is not configured, so `issuer` is required");
    co_return AWAIT(find_link(at, issuer, request.subject));
  }
  const auto source = AWAIT(read_row_or_empty(at, {request.from}));
  // An earlier attempt may already have unlinked and disabled the source.
  const bool is_repeated
    = source.identity.empty() && source.tokens.disabled && source.reset_ms != 0;
  const auto identity = is_repeated ? own_identity : source.identity;
  if (identity.empty())
    co_return error_with(errc::conflict,
                         request.from.value()
                           + " does not exist, or has no SSO identity");
  co_return AWAIT(read_identity_link(at, identity));
}

} // namespace

task<identity_link> find_link(link_context at, std::string issuer,
                              std::string subject) {
  const auto names = at.services->settings.issuers.get().moves.names_of(issuer);
  identity_link unused;
  for (const auto& name : names) {
    const auto link
      = AWAIT(read_identity_link(at, auth::oidc::identity_of(name, subject)));
    if (link.account)
      co_return link;
    if (name == issuer)
      unused = link;
  }
  co_return unused;
}

task<user_id> adopt_jwt_account(link_context at, std::string identity,
                                std::string subject) {
  const auto settings = at.services->settings.issuers.get();
  if (!settings.has_subject_usernames || !valid_user_id(subject))
    co_return user_id{};
  const auto row = AWAIT(read_row_or_empty(at, {user_id{subject}}));
  if (row.identity != identity
      && !is_hash_of_any(row.tokens.issuer,
                         settings.moves.names_of(settings.sso_issuer)))
    co_return user_id{};
  const sso_login adoption{
    .user = row.user, .identity = identity, .jwt_issuer = row.tokens.issuer};
  AWAIT(commit_linking(at, shard_of(row.user), adoption));
  co_return row.user;
}

bool needs_resolving(const auth::claims& who) {
  return !who.issuer.empty();
}

task<auth::claims> resolve_jwt(link_context at, auth::claims who) {
  const auto settings = at.services->settings.issuers.get();
  const auto names = settings.moves.names_of(who.issuer);
  // Only OIDC guarantees that `sub` identifies the user. Other issuers may send
  // the same `sub` for all users, so only operators link their identities.
  const bool is_sso = settings.moves.are_same(who.issuer, settings.sso_issuer);
  const auto named = AWAIT(read_row_or_empty(at, {who.user}));
  const bool is_jwt_only = is_hash_of_any(named.tokens.issuer, names);
  if (is_jwt_only)
    who.token.issuer = named.tokens.issuer;
  // A username can be reassigned, so it opens a linked account only if the JWT
  // has no `sub`, and the account was created by a JWT of the same issuer.
  if (who.subject.empty() && is_hash_of_any(named.jwt_issuer, names))
    co_return AWAIT(enter_with_jwt(who, named));
  // An unlinked account stores no `sub`, so only a username that is the `sub`
  // proves ownership. A revoked JWT must not link an account either.
  const bool may_adopt = is_sso && who.user.value() == who.subject
                         && named.tokens.allows(who.token);
  if (who.subject.empty() || (is_jwt_only && !may_adopt))
    co_return who;
  auto link = AWAIT(find_link(at, who.issuer, who.subject));
  // Saves a Raft command that the user's shard would reject.
  const bool is_name_taken
    = !named.password_hash.empty() || named.tokens.disabled;
  if (!link.account && is_sso && !is_name_taken) {
    const auto made = AWAIT_RESULT(link_named_account(at, who, link));
    if (made)
      link = *made;
    else if (!is_jwt_only || code_of(made) != errc::overloaded) // a full disk
      co_return made.error();
    if (is_jwt_only && link.account && link.mapped == who.user)
      at.services->audit.add(
        {.role = "jwt", .action = "op=sso.link user=" + who.user.value()},
        errc::none);
  }
  // If 1.0.0 has created two accounts for one user, the JWT keeps its account.
  if (link.account && (!is_jwt_only || link.mapped == who.user))
    co_return AWAIT(enter_with_jwt(who, *link.account));
  co_return who;
}

task<link_outcome> link_account(link_context at, link_request request) {
  const auto& user = request.user;
  const auto own = AWAIT(ask_linking(at, read_credentials{user}));
  const auto link = AWAIT(find_requested_link(at, request, own.identity));
  const auto reject = [](const std::string& reason) {
    return error_with(errc::conflict,
                      reason + "; to link anyway, set `replace` (--replace)");
  };
  const bool is_taken = link.account && link.mapped != user;
  if (is_taken && link.mapped != request.from && !request.replaces)
    co_return reject("this identity belongs to " + link.mapped.value()
                     + ", which would be disabled");
  if (own.identity != link.identity && !own.identity.empty()
      && !request.replaces)
    co_return reject(user.value() + " is linked to another identity");
  // The account comes first, so that nothing changes if it cannot be linked.
  link_outcome outcome;
  outcome.has_changed
    = AWAIT(commit_identity(at, {user, own.identity, link.identity}));
  // Disabling the previous account blocks the identity until the mapping is
  // written, so that no login in between creates a third account.
  if (is_taken && link.account->identity == link.identity) {
    const set_identity release{
      .user = link.mapped, .before = link.identity, .disables = true};
    AWAIT(commit_identity(at, release));
    AWAIT_RESULT(ask_linking(at, profile_changed{link.mapped}));
    outcome.disabled = link.mapped;
  }
  const auto mapped
    = AWAIT(commit_mapping(at, {link.identity, user, link.mapped}));
  if (mapped != user)
    co_return reject("this identity has just been linked to " + mapped.value());
  outcome.has_changed |= link.mapped != user;
  co_return outcome;
}

task<link_outcome> unlink_account(link_context at, user_id user,
                                  bool removes_password) {
  const auto own = AWAIT(ask_linking(at, read_credentials{user}));
  if (!own.password_hash.empty() && !removes_password)
    co_return error_with(errc::conflict,
                         "this user logs in with a password; to remove the "
                         "password, set `remove_password` (--remove-password)");
  const bool has_changed = AWAIT(commit_identity(at, {user, own.identity}));
  co_return link_outcome{has_changed};
}

} // namespace caucus
