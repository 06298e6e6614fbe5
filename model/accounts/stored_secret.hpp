// What the store keeps of a hook's token or an invite's code
// (docs/internals/decisions/0093-signed-and-stored-credentials.md).
#pragma once

#include "support/version_marks.hpp"

#include <string>

namespace caucus {

struct stored_secret {
  static constexpr version_number added_in = 3;

  std::string hash{}; // recognises the secret
  std::string box{};  // the secret, encrypted, to show it to its creator again
};

} // namespace caucus
