// Changes a user's 2FA settings. Each change requires the password and a
// one-time code, but no token: when 2FA is mandatory, users cannot get a token
// until they have enrolled.
#include "actors/accounts/two_factor/enrollment.hpp"

#include "auth/totp.hpp"
#include "model/limits/two_factor.hpp"

namespace caucus {

namespace {

using factor_action = net::two_factor_change::kind;

/// Generates and returns recovery codes, and adds their hashes to `change`.
std::vector<std::string> add_recovery_codes(set_two_factor& change) {
  std::vector<std::string> codes;
  while (codes.size() < limits::recovery_codes) {
    codes.push_back(auth::new_recovery_code());
    change.recovery_hashes.push_back(
      auth::hash_recovery_code(change.user, codes.back()));
  }
  return codes;
}

set_two_factor make_factor_change(const account_steps& steps,
                                  const storage::credentials_row& credentials,
                                  const two_factor_check& proof) {
  return {.user = credentials.user,
          .epoch = credentials.tokens.epoch,
          .before = proof.secret(),
          .now_ms = steps.services().now()};
}

account_task enable_two_factor(account_steps& steps,
                               storage::credentials_row credentials,
                               net::two_factor_change request) {
  const auto key = auth::read_totp_secret(request.secret);
  if (!key)
    co_return error_with(errc::bad_request,
                         "`secret` must be 32 base32 characters (A-Z, 2-7)");
  // Verify the code for the new secret (`new_otp`) first, so that a typo in it
  // does not consume the code for the current secret (`otp`).
  const auto confirmed = two_factor_check::of_new_secret(
    steps, credentials.user, *key, request.new_otp);
  if (!confirmed.has_passed())
    co_return confirmed.response();
  // If this TOTP secret is already stored, the request is a retry and needs no
  // separate one-time code (`otp`): a client that has the secret can compute
  // any code.
  auto proof = confirmed;
  if (!credentials.two_factor
      || credentials.two_factor->secret != confirmed.secret())
    proof = AWAIT(two_factor_check::of_code(steps, credentials, request.otp,
                                            first_factor::password));
  if (!proof.has_passed())
    co_return proof.response();
  auto change = make_factor_change(steps, credentials, proof);
  change.after = confirmed.secret();
  change.step = confirmed.step();
  const auto codes = add_recovery_codes(change);
  const auto changed = AWAIT(steps.revoke(credentials.user, change));
  auto response = AWAIT(steps.issue_token(changed, confirmed, request.from));
  response.two_factor = proof.response().two_factor;
  response.two_factor.recovery_codes = codes;
  co_return response;
}

} // namespace

account_task change_own_two_factor(account_steps& steps,
                                   storage::credentials_row credentials,
                                   net::two_factor_change request) {
  if (request.action == factor_action::enable)
    co_return AWAIT(enable_two_factor(steps, credentials, request));
  if (!credentials.two_factor)
    co_return error_with(
      errc::conflict,
      "Two-factor authentication is not enabled for your account.");
  if (request.action == factor_action::disable) {
    const bool is_required = AWAIT(requires_two_factor(steps, credentials));
    if (is_required)
      co_return error_with(
        errc::forbidden, "This server requires two-factor authentication. You "
                         "can replace your authenticator, but not disable it.");
  }
  const auto proof = AWAIT(two_factor_check::of_code(
    steps, credentials, request.otp, first_factor::password));
  auto response = proof.response();
  if (!proof.has_passed())
    co_return response;
  auto change = make_factor_change(steps, credentials, proof);
  if (request.action == factor_action::renew) {
    change.after = change.before;
    response.two_factor.recovery_codes = add_recovery_codes(change);
  }
  AWAIT(steps.commit(shard_of(credentials.user), change));
  co_return response;
}

account_task describe_two_factor(account_steps& steps,
                                 storage::credentials_row credentials) {
  auto response = account_success(credentials.user);
  auto& state = response.two_factor;
  state.is_required = AWAIT(requires_two_factor(steps, credentials));
  state.is_available = !credentials.password_hash.empty();
  state.is_enabled = credentials.two_factor.has_value();
  if (credentials.two_factor)
    state.recovery_codes_left = static_cast<std::uint32_t>(
      credentials.two_factor->recovery_hashes.size());
  co_return response;
}

account_task remove_two_factor_of(account_steps& steps, user_id user) {
  const auto credentials = AWAIT(steps.require_credentials(user));
  AWAIT(steps.revoke(user, remove_two_factor{user, steps.services().now()}));
  auto response = account_success(user);
  response.two_factor.is_enabled = credentials.two_factor.has_value();
  co_return response;
}

} // namespace caucus
