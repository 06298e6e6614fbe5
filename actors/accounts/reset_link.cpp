// Verifies a password reset link and sets the new password.
//
// A link is valid only while its creator still has permission to create it.
// That is checked here, because the creator's account is in another shard. The
// state machine repeats all other checks.
#include "actors/accounts/reset_link.hpp"

#include "actors/services/audit_steps.hpp"
#include "auth/password.hpp"
#include "auth/signed_codes.hpp"
#include "storage/apply/access_rules.hpp"

#include <algorithm>

namespace caucus {

namespace {

/// Whether the secret of the API key that created the link is still valid.
bool has_valid_key(const node_services& services, const pending_reset& reset) {
  const auto map = services.settings.map.get();
  return map && std::ranges::any_of(map->keys, [&](const service_key& key) {
           return std::ranges::count(reset.provenance,
                                     key_ref{key.name, key.created_ms})
                    > 0
                  && key.is_valid_at(services.now(), reset.by_token.hash);
         });
}

caf::error reset_is_gone() {
  return error_with(errc::forbidden, storage::reset_link_is_gone);
}

/// Returns whether the reset link's creator is an operator. Fails if the link
/// is no longer valid.
task<bool> check_reset_maker(account_steps& steps, reset_link link,
                             storage::credentials_row credentials) {
  if (!credentials.reset || credentials.reset->link != link)
    co_return reset_is_gone();
  if (credentials.reset->is_self_service)
    co_return false;
  if (link.by.value().empty())
    co_return true;
  if (has_key(credentials.reset->provenance, link.by.value())) {
    if (!has_valid_key(steps.services(), *credentials.reset))
      co_return reset_is_gone();
    co_return false;
  }
  // Revoking a stolen session must also invalidate the reset links created in
  // it.
  const auto maker_credentials = AWAIT(steps.require_credentials(link.by));
  if (!maker_credentials.tokens.allows(credentials.reset->by_token))
    co_return reset_is_gone();
  const auto maker = AWAIT(steps.read_user(link.by));
  if (maker.disabled || maker.role == user_role::member)
    co_return reset_is_gone();
  co_return maker.is_operator;
}

task<storage::credentials_row> commit_reset(account_steps& steps,
                                            finish_reset change,
                                            net::address_key address) {
  const auto user = change.link.user;
  const audit_event event{.by = change.link.by.value(),
                          .role = "link",
                          .action = "op=password.reset user=" + user.value(),
                          .address = net::address_text(address)};
  const auto audit
    = AWAIT(record_grant(steps.links().self, steps.services(), event));
  const auto changed = AWAIT_RESULT(steps.revoke(user, change));
  audit->finish(code_of(changed));
  if (!changed)
    co_return changed.error();
  co_return *changed;
}

} // namespace

account_task follow_reset_link(account_steps& steps,
                               net::reset_request request) {
  reset_link link;
  const auto verdict = auth::verify_reset_code(steps.tokens(), request.code,
                                               steps.services().now(), link);
  if (verdict != errc::none)
    co_return error_with(
      errc::forbidden,
      verdict == errc::token_expired
        ? "This link has expired. Ask for a new one."
        : "This link is not valid. Check that you copied the whole link.");
  const auto credentials = AWAIT(steps.require_credentials(link.user));
  const bool by_operator = AWAIT(check_reset_maker(steps, link, credentials));
  const auto row = AWAIT(steps.read_user(link.user));
  if (row.disabled)
    co_return error_with(errc::forbidden,
                         "This account is disabled. Ask an admin to enable it, "
                         "then open this link again.");
  if (!storage::check_pending_reset(row, credentials, by_operator))
    co_return reset_is_gone();
  if (!request.password) {
    auto response = account_success(link.user);
    response.reset_by = link.by;
    co_return response;
  }
  if (const auto valid
      = auth::validate_password(*request.password, link.user.value(), row.name);
      !valid)
    co_return error_with(errc::bad_request, valid.error());
  const auto check = AWAIT(two_factor_check::of_code(
    steps, credentials, request.otp, first_factor::reset_link));
  if (!check.has_passed())
    co_return check.response();
  const auto hash = AWAIT(steps.passwords().hash(
    {request.from, link.user.value()}, *request.password));
  const auto changed = AWAIT(commit_reset(
    steps, finish_reset{link, hash, by_operator, steps.services().now()},
    request.from.address));
  co_return AWAIT(steps.issue_token(changed, check, request.from));
}

} // namespace caucus
