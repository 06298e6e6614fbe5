// What an account stores about its second factor (decision 0123).
#pragma once

#include "model/time.hpp"
#include "model/version.hpp"

#include <string>
#include <vector>

namespace caucus {

/// Who must have a second factor. Only accounts with a password can have one.
enum class second_factor_rule : std::uint8_t {
  optional = 0,
  admins = 1,
  all = 2,
  last = all,
};

/// Wrong codes since the last right one.
struct wrong_codes {
  static constexpr version_number added_in = 3;

  std::uint32_t count = 0;
  unix_ms last_ms = 0;

  /// Milliseconds until the next try is allowed; 0: now.
  [[nodiscard]] unix_ms wait_ms(unix_ms now) const;

  bool operator==(const wrong_codes&) const = default;
};

struct second_factor_row {
  static constexpr version_number added_in = 3;

  std::string secret{};                       // encrypted with `token.key`
  std::vector<std::string> recovery_hashes{}; // of the unused codes
  /// Codes up to this time step are used up.
  std::uint64_t last_step = 0;
  /// The last `try_code` that was accepted, so that its retry is too.
  std::uint64_t last_attempt = 0;
  /// Counted apart, so that a reset link cannot pause the owner's logins.
  wrong_codes with_password{};
  wrong_codes with_reset_link{};
  /// It was set up with a password that a key had set, so perhaps by a thief of
  /// that key. `key revoke` then removes both.
  bool follows_key = false;

  bool operator==(const second_factor_row&) const = default;
};

} // namespace caucus
