// The commands that keep the list of a user's logins, in the user's shard. Each
// answers `user_not_found` if there is no such user.
#pragma once

#include "model/accounts/logins.hpp"
#include "model/accounts/token_rule.hpp"
#include "model/ids.hpp"
#include "support/type_list.hpp"

#include <optional>

namespace caucus {

/// Adds a login to the list, or renews it. In a full list, it ends another
/// one. Result: `login_result`. `bad_token`: `epoch` is over, or `by` was
/// revoked.
struct record_login {
  static constexpr unsigned wire_id = 197;
  static constexpr version_number added_in = 3;

  user_id user{};
  login_info login{};
  std::uint64_t epoch = 0;
  std::optional<token_facts> by{}; // a token of this login; absent: it begins
};

/// Revokes a login's tokens, and removes its push devices.
struct end_login {
  static constexpr unsigned wire_id = 198;
  static constexpr version_number added_in = 3;

  user_id user{};
  std::uint64_t id = 0;
  unix_ms now_ms = 0;
  bool others = false; // ends all logins except `id`
};

/// Removes the addresses and programs of expired logins. The logins stay:
/// `now_ms` may be wrong, and a token without its login is invalid for good.
struct expire_logins {
  static constexpr unsigned wire_id = 199;
  static constexpr version_number added_in = 3;

  user_id user{};
  unix_ms now_ms = 0;
};

using commands_of_logins = type_list<record_login, end_login, expire_logins>;

} // namespace caucus
