// What an account stores about resets of its password.
#pragma once

#include "model/accounts/key_grant.hpp"
#include "model/accounts/token_rule.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"

namespace caucus {

/// What the code of a reset link says. The account stores its newest link, and
/// only that one works.
struct reset_link {
  user_id user{};
  user_id by{}; // a person or a key. Empty: an operator at a terminal
  unix_ms expires_ms = 0;

  bool operator==(const reset_link&) const = default;
};

/// A link that nobody has used yet.
struct pending_reset {
  reset_link link{};
  key_list provenance{};
  token_facts by_token{}; // with which a person has asked for the link

  bool operator==(const pending_reset&) const = default;
};

/// A link that was used. The user is told of it.
struct password_reset {
  user_id by{}; // as in reset_link
  unix_ms at_ms = 0;
  std::uint64_t ended_epoch = 0; // of the tokens that it has revoked

  bool operator==(const password_reset&) const = default;
};

} // namespace caucus
