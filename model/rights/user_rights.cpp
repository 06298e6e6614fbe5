// Combines default permissions with user and conversation overrides.
#include "model/rights/user_rights.hpp"

#include "model/limits.hpp"

namespace caucus {

std::optional<user_rights> rights_of_user(const user_row& user,
                                          right_set denied) {
  // With the `invite` permission, a bot could add a second account that it
  // controls, and use that account to approve its own requests.
  if (user.is_bot)
    denied = denied | right::invite;
  user_rights rights{denied, user.rights.value_or(right_overrides{})};
  if (user.is_guest) {
    rights.withheld = denied | right::start | right::find;
    // An explicit denial, because a group could otherwise grant the permission.
    rights.overrides.denied = rights.overrides.denied | right::invite;
  } else if (user.restricted) {
    rights.withheld = (all_rights - right::send) | denied;
  }
  if (user.role != user_role::member || rights == user_rights{})
    return std::nullopt;
  return rights;
}

right_set own_rights(const std::optional<user_rights>& user) {
  if (!user)
    return all_rights;
  return ((all_rights - user->withheld) | user->overrides.allowed)
         - user->overrides.denied;
}

right_set rights_in(const conversation_row& conv,
                    const std::optional<user_rights>& user, bool privileged) {
  if (privileged)
    return all_rights;
  const auto& policy = policy_of(conv);
  // A moderation webhook disables streaming, because members would see the text
  // before the webhook could review it.
  const auto unchecked = policy.check.empty() ? no_rights : right::stream;
  return (own_rights(user) | policy.rights.allowed) - policy.rights.denied
         - (user ? user->overrides.denied : no_rights) - unchecked;
}

right_set rights_beyond_role(const conversation_row& conv, member_role role) {
  if (conv.kind == conv_kind::direct)
    return {right::invite, right::leave};
  if (conv.is_group_dm)
    return {right::invite};
  if (role == member_role::member && !conv.open)
    return {right::invite, right::pin};
  return {};
}

right_set rights_beyond_size(const conversation_row& conv, member_role role,
                             const std::optional<user_rights>& user) {
  if (role != member_role::member
      || conv.member_count <= limits::small_group_members_max)
    return {};
  return right_set{right::mention_all} - policy_of(conv).rights.allowed
         - (user ? user->overrides.allowed : no_rights);
}

} // namespace caucus
