// Decides which account a person gets at their first single sign-on. In doubt
// it refuses, because a second, empty account would be theirs for good.
#pragma once

#include "model/conversations/message.hpp"

#include <string>
#include <vector>

namespace caucus::auth::oidc {

/// A person whose identity has no account yet.
struct newcomer {
  std::vector<user_id> ids{}; // to try, the best one first
  bool is_vouched = false;    // the only id may claim an account
  bool needs_invite = false;
  /// Names under which an import may have brought the person. They prove
  /// nothing, and may be empty.
  std::vector<std::string> aliases{};
  std::string refusal{}; // for people. Empty: `ids` has at least one
};

/// The texts to search the directory for, before `choose_account`.
[[nodiscard]] std::vector<std::string> search_texts(const newcomer& person);

/// Whether an account that the search has found matters to `choose_account`.
[[nodiscard]] bool may_belong_to(const newcomer& person,
                                 const user_id& account);

/// Corrects `person` by the accounts that were found. They may repeat.
[[nodiscard]] newcomer choose_account(newcomer person,
                                      const std::vector<user_row>& found);

} // namespace caucus::auth::oidc
