// Chooses the account for a user's first SSO login. Ambiguous cases are
// rejected, because the user would otherwise be linked permanently to a new,
// empty account instead of their existing account.
#pragma once

#include "model/conversations/message.hpp"
#include "support/expected.hpp"

#include <string>
#include <vector>

namespace caucus::auth::oidc {

/// A user whose SSO identity is not yet linked to an account.
struct newcomer {
  std::vector<user_id> ids{}; // candidate user ids, best first
  bool is_vouched = false;    // `trust_user`: may claim an existing account
  bool needs_invite = false;
  /// Usernames under which the user may have been imported. They do not prove
  /// ownership of an account, and may be empty strings.
  std::vector<std::string> aliases{};
  /// The error is a user-facing rejection reason. Without an error, `ids` has
  /// at least one entry.
  expected<void> admission{};
};

/// Returns the terms to search for in the user directory. Pass the results to
/// `choose_account`.
[[nodiscard]] std::vector<std::string> search_texts(const newcomer& user);

/// Whether `account` resembles one of the user's aliases, and is therefore
/// relevant to `choose_account`.
[[nodiscard]] bool may_belong_to(const newcomer& user, const user_id& account);

/// Returns `user`, with the user id corrected or a rejection reason set,
/// based on the existing accounts in `found`. `found` may contain duplicates.
[[nodiscard]] newcomer choose_account(newcomer user,
                                      const std::vector<user_row>& found);

} // namespace caucus::auth::oidc
