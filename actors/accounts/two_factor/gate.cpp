// Verifies one-time codes, and determines whether an account requires 2FA.
#include "actors/accounts/two_factor/gate.hpp"

#include "actors/accounts/account_steps.hpp"
#include "auth/key_registry.hpp"
#include "auth/totp.hpp"
#include "storage/apply/access_rules.hpp"

namespace caucus {

namespace {

std::string secret_in(const storage::credentials_row& credentials) {
  return credentials.two_factor ? credentials.two_factor->secret
                                : std::string{};
}

/// Builds a 2FA error. It includes the user id, which exempts the failure from
/// the audit log's rate limit.
net::account_response reject_two_factor(const user_id& user, errc code,
                                        std::string_view text = {}) {
  auto rejection = account_rejection(code, text);
  rejection.user = user;
  return rejection;
}

net::account_response response_to_code(const user_id& user,
                                       const otp_result& result) {
  if (result.is_accepted)
    return account_success(user);
  if (result.wait_ms == 0)
    return reject_two_factor(user, errc::bad_otp);
  auto rejection = reject_two_factor(
    user, errc::rate_limited,
    "Too many incorrect codes. Try again later, or use a recovery code.");
  rejection.retry_after_ms = result.wait_ms;
  return rejection;
}

} // namespace

task<two_factor_check>
two_factor_check::of_code(account_steps& steps,
                          storage::credentials_row credentials, std::string otp,
                          first_factor shown) {
  if (!credentials.two_factor)
    co_return two_factor_check{account_success(credentials.user)};
  if (otp.empty())
    co_return two_factor_check{
      reject_two_factor(credentials.user, errc::otp_required)};
  try_code attempt{.user = credentials.user,
                   .secret = secret_in(credentials),
                   .recovery_hash
                   = auth::hash_recovery_code(credentials.user, otp),
                   .with_reset_link = shown != first_factor::password,
                   .attempt = stable_hash(auth::random_text(18)) | 1,
                   .now_ms = steps.services().now()};
  if (attempt.recovery_hash.empty()) {
    const auto key = steps.tokens().decrypt(attempt.secret);
    if (!key)
      co_return two_factor_check{reject_two_factor(
        credentials.user, errc::bad_otp,
        "The server can no longer decrypt your 2FA secret. Use a recovery "
        "code, then set up your authenticator app again.")};
    attempt.step = auth::find_totp_step(*key, otp, attempt.now_ms);
  }
  // Correct and incorrect codes are both committed through Raft, so an attacker
  // learns nothing from a guess unless it has been counted.
  const auto applied = AWAIT(steps.commit(shard_of(credentials.user), attempt));
  auto response
    = response_to_code(credentials.user, get<otp_result>(applied.content));
  if (response.error != errc::none)
    ++steps.metrics().wrong_otp_count;
  response.two_factor.checked_code
    = attempt.recovery_hash.empty() ? "totp" : "recovery_code";
  co_return two_factor_check{response, attempt.secret};
}

two_factor_check
two_factor_check::of_token(const storage::credentials_row& credentials,
                           const auth::claims& who) {
  two_factor_check check{credentials.tokens.allows(who.token)
                           ? account_success(credentials.user)
                           : account_rejection(errc::bad_token),
                         secret_in(credentials)};
  if (credentials.two_factor)
    check.passed_ms_ = who.login_ms;
  return check;
}

two_factor_check two_factor_check::of_new_secret(const account_steps& steps,
                                                 const user_id& user,
                                                 std::string_view key,
                                                 std::string_view otp) {
  const auto step = auth::find_totp_step(key, otp, steps.services().now());
  return two_factor_check{step != 0
                            ? account_success(user)
                            : reject_two_factor(user, errc::bad_new_otp),
                          steps.tokens().encrypt(key), step};
}

task<bool> requires_two_factor(account_steps& steps,
                               storage::credentials_row credentials) {
  const auto rule = steps.services().settings.two_factor();
  if (rule == two_factor_rule::optional)
    co_return false;
  const auto row = AWAIT(steps.read_user(credentials.user));
  co_return storage::needs_two_factor(rule, row, credentials);
}

task<bool> lacks_two_factor(account_steps& steps,
                            storage::credentials_row credentials) {
  if (credentials.two_factor)
    co_return false;
  co_return AWAIT(requires_two_factor(steps, credentials));
}

account_task pass_gate(account_steps& steps,
                       storage::credentials_row credentials,
                       two_factor_check check) {
  if (!check.has_passed())
    co_return check.response();
  if (check.response().user != credentials.user
      || check.secret() != secret_in(credentials))
    co_return account_rejection(errc::conflict,
                                storage::two_factor_has_changed);
  const bool must_enroll = AWAIT(lacks_two_factor(steps, credentials));
  co_return must_enroll
    ? reject_two_factor(credentials.user, errc::second_factor_required)
    : check.response();
}

} // namespace caucus
