// Authorisation rules for password resets and role changes, and validation of
// 2FA codes.
#include "storage/apply/access_rules.hpp"

namespace caucus::storage {

expected<void> check_may_reset(const user_row& row,
                               const credentials_row& credentials,
                               bool by_operator) {
  // If an account was never activated or has lost its login method, its owner
  // cannot log in and would not notice a takeover. So only operators may reset
  // its password.
  const bool awaits_owner = row.unclaimed || credentials.reset_ms != 0;
  if (awaits_owner && !by_operator)
    return unexpected{
      "only operators may grant access to an account that has no login "
      "method"};
  // API key users, SSO users and backend-managed users have no password.
  if (!awaits_owner && credentials.password_hash.empty())
    return unexpected{"this user does not log in with a password"};
  if (row.disabled)
    return unexpected{"this user is disabled"};
  if (!by_operator && (row.role != user_role::member || credentials.was_admin))
    return unexpected{
      "only operators may reset the password of an admin, or of a former "
      "admin"};
  return {};
}

bool may_reset_by_email(const user_row& row,
                        const credentials_row& credentials) {
  return !row.is_operator && !row.disabled && !credentials.password_hash.empty()
         && credentials.email && credentials.email->is_confirmed();
}

expected<void> check_pending_reset(const user_row& row,
                                   const credentials_row& credentials,
                                   bool by_operator) {
  if (!credentials.reset || !credentials.reset->is_self_service)
    return check_may_reset(row, credentials, by_operator);
  if (!may_reset_by_email(row, credentials))
    return unexpected{"this user cannot reset their password by email"};
  return {};
}

expected<void> check_may_set_email(const user_row& row,
                                   const credentials_row& credentials,
                                   const put_user& command) {
  if (credentials.tokens.issuer == key_issuer())
    return unexpected{"the account of an API key has no email address"};
  if (command.by_operator)
    return {};
  if (command.by_service)
    return check_may_update(row, credentials, command, true);
  return check_may_reset(row, credentials, false);
}

expected<void> check_may_log_out(const user_row& row,
                                 const credentials_row& credentials,
                                 bool by_operator) {
  if (credentials.tokens.issuer == key_issuer())
    return unexpected{
      "an API key cannot be logged out: an operator must remove the key"};
  if (row.is_operator && !by_operator)
    return unexpected{"only operators may log out an operator"};
  return {};
}

expected<void> check_may_update(const user_row& row,
                                const credentials_row& credentials,
                                const put_user& command, bool sets_password) {
  const bool promotes
    = command.role == user_role::admin || command.is_operator == true;
  if (promotes && credentials.reset_by_admin)
    return unexpected{
      "the admin who reset this password may know it: an operator must "
      "first send this user a reset link"};
  if (!command.by_operator) {
    if (command.is_operator)
      return unexpected{"only operators may set `operator`"};
    const bool changes_access
      = sets_password || command.role.value_or(row.role) != row.role
        || command.disabled.value_or(row.disabled) != row.disabled;
    if (row.is_operator && changes_access)
      return unexpected{"only operators may change an operator's access"};
    return {};
  }
  if (command.is_operator != true)
    return {};
  if (command.role.value_or(user_role::admin) != user_role::admin)
    return unexpected{"an operator is always an admin"};
  // An operator's account must have a password. Otherwise a backend or an
  // identity provider could log in as that operator.
  if (credentials.password_hash.empty()
      || credentials.password_hash == locked_password)
    return unexpected{
      "only a user who logs in with a password can be an operator"};
  if (!keys_behind_login(row.grants, command.now_ms).empty())
    return unexpected{
      "this password was set through an API key: send this user a reset "
      "link first"};
  return {};
}

expected<void> check_may_restrict(const user_row& before, const user_row& after,
                                  bool by_operator) {
  if (before.is_operator && !by_operator
      && (before.restricted != after.restricted
          || before.is_guest != after.is_guest
          || before.rights != after.rights))
    return unexpected{"only operators may change an operator's permissions"};
  return {};
}

otp_result use_code(two_factor_row& factor, const try_code& command) {
  if (command.attempt == factor.last_attempt)
    return {.is_accepted = true};
  // Recovery codes cannot be guessed, so they are not throttled. This also
  // stops an attacker who has the password from locking the owner out.
  if (!command.recovery_hash.empty()) {
    if (std::erase(factor.recovery_hashes, command.recovery_hash) == 0)
      return {};
  } else {
    auto& wrong
      = command.with_reset_link ? factor.with_reset_link : factor.with_password;
    if (const auto wait = wrong.wait_ms(command.now_ms); wait > 0)
      return {.wait_ms = static_cast<std::uint32_t>(wait)};
    if (command.step <= factor.last_step) {
      wrong = {wrong.count + 1, command.now_ms};
      return {};
    }
    factor.last_step = command.step;
  }
  factor.last_attempt = command.attempt;
  factor.with_password = factor.with_reset_link = {};
  return {.is_accepted = true};
}

bool needs_two_factor(two_factor_rule rule, const user_row& row,
                      const credentials_row& credentials) {
  // For accounts without a password, 2FA is the responsibility of the identity
  // provider or backend.
  return !credentials.password_hash.empty()
         && (rule == two_factor_rule::all
             || (rule == two_factor_rule::admins
                 && row.role == user_role::admin));
}

} // namespace caucus::storage
