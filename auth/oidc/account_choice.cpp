// Chooses the account for a user's first SSO login.
#include "auth/oidc/account_choice.hpp"

#include "support/text.hpp"

#include <algorithm>
#include <set>

namespace caucus::auth::oidc {

namespace {

std::string local_part(std::string_view name) {
  return ascii_lowercase(take_part(name, '@'));
}

/// `Jo.Berg@a.example` becomes `joberg`.
std::string bare_name(std::string_view name) {
  auto bare = local_part(name);
  std::erase_if(bare, [](char c) { return c == '.' || c == '_' || c == '-'; });
  return bare;
}

/// Fuzzy match: `ann@a.example` matches `Ann`, but not `ann@b.example`.
bool resembles(const std::string& id, const std::string& alias) {
  const auto id_at = id.find('@');
  const auto alias_at = alias.find('@');
  if (id_at != id.npos && alias_at != alias.npos
      && ascii_lowercase(id.substr(id_at))
           != ascii_lowercase(alias.substr(alias_at)))
    return false;
  return !alias.empty() && bare_name(id) == bare_name(alias);
}

std::set<user_id> find_spellings(const user_id& id,
                                 const std::vector<user_row>& found) {
  std::set<user_id> spellings;
  for (const auto& row : found)
    if (ascii_lowercase(row.user.value()) == ascii_lowercase(id.value()))
      spellings.insert(row.user);
  return spellings;
}

/// Rejects a new account if a disabled account, or one that was created in
/// advance and is still unclaimed, has a similar id. The message omits that id,
/// which may be a colleague's email address.
expected<void> check_new_account(const newcomer& user,
                                 const std::vector<user_row>& found) {
  for (const auto& row : found)
    for (const auto& alias : user.aliases)
      if ((row.unclaimed || row.disabled) && !row.removal
          && resembles(row.user.value(), alias))
        return unexpected{
          "An account with a username similar to " + local_part(alias)
          + (row.disabled
               ? " is disabled. If it is not yours, ask the operator for "
                 "an activation link."
               : " exists, but this login does not prove that it is "
                 "yours. The operator can send you an activation link, or "
                 "correct user= and trust_user=.")};
  return {};
}

} // namespace

std::vector<std::string> search_texts(const newcomer& user) {
  std::set<std::string> texts;
  for (const auto& alias : user.aliases)
    for (const auto& text : {local_part(alias), bare_name(alias)})
      if (valid_user_id(text))
        texts.insert(text);
  return {texts.begin(), texts.end()};
}

bool may_belong_to(const newcomer& user, const user_id& account) {
  return std::ranges::any_of(user.aliases, [&](const std::string& alias) {
    return resembles(account.value(), alias);
  });
}

newcomer choose_account(newcomer user, const std::vector<user_row>& found) {
  if (!user.admission)
    return user;
  auto& id = user.ids.front();
  const auto spellings = find_spellings(id, found);
  if (!user.is_vouched || spellings.empty()) {
    user.admission = check_new_account(user, found);
    return user;
  }
  user.needs_invite = false; // an existing account counts as an invitation
  if (spellings.size() == 1)
    id = *spellings.begin();
  else if (!spellings.contains(id))
    user.admission
      = unexpected{"Several accounts differ from " + id.value()
                   + " only in case. Ask the operator for an activation link."};
  return user;
}

} // namespace caucus::auth::oidc
