// The stored form of an incoming webhook token or an invite code
// (docs/internals/decisions/0093-credentials-and-keys.md).
#pragma once

#include "support/version_marks.hpp"

#include <string>

namespace caucus {

struct stored_secret {
  static constexpr version_number added_in = 3;

  std::string hash{}; // used to verify the secret
  // The encrypted secret, so that its creator can view it again.
  std::string box{};
};

} // namespace caucus
