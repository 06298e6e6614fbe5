// Decides who may reset a password, and who may be promoted or demoted.
#include "storage/apply/access_rules.hpp"

namespace caucus::storage {

std::string_view refusal_of_reset(const user_row& row,
                                  const credentials_row& login,
                                  bool by_operator) {
  // Nobody has a way into such an account, so nobody would notice a thief.
  const bool awaits_owner = row.unclaimed || login.reset_ms != 0;
  if (awaits_owner && !by_operator)
    return "only operators may open an account that has no login";
  // Keys, identity providers and back ends have accounts without a password.
  if (!awaits_owner && login.password_hash.empty())
    return "this user does not log in with a password";
  if (row.disabled)
    return "this user is disabled";
  if (!by_operator && (row.role != user_role::member || login.was_admin))
    return "only operators may reset the password of an admin, or of a former "
           "admin";
  return {};
}

std::string_view refusal_of_logout(const user_row& row,
                                   const credentials_row& login,
                                   bool by_operator) {
  if (login.tokens.issuer == key_issuer())
    return "a service key is no login: operators remove it";
  if (row.is_operator && !by_operator)
    return "only operators may end the sessions of an operator";
  return {};
}

std::string_view refusal_of_put(const user_row& row,
                                const credentials_row& login,
                                const put_user& command, bool sets_password) {
  const bool promotes
    = command.role == user_role::admin || command.is_operator == true;
  if (promotes && login.reset_by_admin)
    return "the admin who has reset this password may know it: an operator "
           "must send this person a reset link first";
  if (!command.by_operator) {
    if (command.is_operator)
      return "only operators may set `operator`";
    const bool changes_access
      = sets_password || command.role.value_or(row.role) != row.role
        || command.disabled.value_or(row.disabled) != row.disabled;
    return row.is_operator && changes_access
             ? "only operators may change the access of an operator"
             : "";
  }
  if (command.is_operator != true)
    return {};
  if (command.role.value_or(user_role::admin) != user_role::admin)
    return "an operator is always an admin";
  // Otherwise a back end or an identity provider could log in as an operator.
  if (login.password_hash.empty())
    return "only a person who logs in with a password can be an operator";
  if (!keys_behind_login(row.grants, command.now_ms).empty())
    return "this password goes back to a service key: send this person a reset "
           "link first";
  return {};
}

} // namespace caucus::storage
