// Creates the cluster's first operator account from the one-time setup link.
//
// The link's state is in the control group and the account is in a shard, so
// there are three steps: reserve the link for a username, create the account,
// and mark the link as used. The reservation moves to another username only if
// an ordinary account has taken the reserved name. Therefore, neither a race
// nor a crash between steps can create two operators or waste the link.
#include "actors/accounts/setup_link.hpp"

#include "auth/signed_codes.hpp"

namespace caucus {

namespace {

net::account_response setup_is_used() {
  return account_rejection(errc::forbidden,
                           "This setup link has been used. Log in, or ask the "
                           "operator to invite you.");
}

/// Marks the one-time setup link as used. A failure is harmless: the link stays
/// reserved for the username `name`, so no other user can use it, and the next
/// attempt completes this step.
task<> finish_setup(account_steps& steps, std::string name) {
  AWAIT_RESULT(steps.change_setup(name, setup_finished));
}

/// Whether the setup link can create this account, or claim it. Whoever imports
/// a team first finds their own account among the unclaimed ones.
task<bool> is_free_for_setup(account_steps& steps, user_id user) {
  const auto row = AWAIT_RESULT(steps.read_user(user));
  if (!row && code_of(row) != errc::user_not_found)
    co_return row.error();
  co_return !row
    || (row->unclaimed && !row->disabled && !row->restricted && !row->removal);
}

/// `state` is the state of the one-time setup link (`setting_setup`), as this
/// node last saw it.
account_task create_first_operator(account_steps& steps, net::credentials who,
                                   std::string state) {
  create_user row{.user = user_id{who.user},
                  .name = who.name.empty() ? who.user : who.name,
                  .role = user_role::admin,
                  .uses_setup = true};
  row.claims = AWAIT(is_free_for_setup(steps, row.user));
  if (row.claims) {
    row.password_hash
      = AWAIT(steps.passwords().hash({who.from, who.user}, who.password));
    const auto reserved = AWAIT_RESULT(steps.change_setup(state, who.user));
    if (code_of(reserved) == errc::conflict)
      co_return setup_is_used();
    if (!reserved)
      co_return reserved.error();
    audited_request audit{steps.services().audit,
                          {.role = "link",
                           .action = "op=setup user=" + who.user,
                           .address = net::address_text(who.from.address)}};
    row.now_ms = steps.services().now();
    const bool is_created = AWAIT(steps.create_account(row));
    audit.finish(is_created ? errc::none : errc::user_exists);
    if (is_created) {
      AWAIT(finish_setup(steps, who.user));
      co_return account_success(row.user);
    }
  }
  const auto owner = AWAIT(steps.find_credentials(row.user));
  if (!owner || !owner->used_setup)
    co_return error_with(errc::user_exists);
  AWAIT(finish_setup(steps, who.user));
  co_return setup_is_used();
}

} // namespace

account_task register_first_operator(account_steps& steps,
                                     net::credentials who) {
  const auto& services = steps.services();
  auto verdict
    = auth::verify_setup_code(steps.tokens(), who.setup, services.now());
  const bool is_from_log = verdict != errc::bad_token;
  if (!is_from_log)
    verdict = auth::verify_setup_code(steps.tokens(), who.setup, services.now(),
                                      auth::setup_source::terminal);
  if (verdict == errc::bad_token)
    co_return error_with(
      errc::forbidden,
      "This setup link is not valid. Check that you copied the whole link.");
  const auto map = services.settings.map.get();
  const auto state = map ? map->setup : std::string{};
  if (state == setup_finished)
    co_return setup_is_used();
  if (verdict != errc::none)
    co_return error_with(errc::forbidden,
                         "This setup link has expired. Run `caucus admin "
                         "setup-link` to create a new one.");
  if (is_from_log && map
      && !logs_setup_links(*map, services.settings.get().has_issuers))
    co_return error_with(
      errc::forbidden, "Setup links from the log stop working once the server "
                       "has an API key or a JWT issuer, or was restored. Run "
                       "`caucus admin setup-link` to create a new one.");
  if (!state.empty() && state != setup_on_demand && state != who.user) {
    // The setup link is reserved for another username. Continue only if a
    // non-operator account has taken that name.
    const bool is_free = AWAIT(is_free_for_setup(steps, user_id{state}));
    if (is_free)
      co_return error_with(
        errc::forbidden, "This setup link is already reserved for the username "
                           + state
                           + ". If that was you, use the same username again.");
    const auto holder = AWAIT(steps.find_credentials(user_id{state}));
    if (holder && holder->used_setup) {
      AWAIT(finish_setup(steps, state));
      co_return setup_is_used();
    }
  }
  co_return AWAIT(create_first_operator(steps, who, state));
}

} // namespace caucus
