// Commands of the log for a user's second factor. The rules at the top of
// command.hpp hold. All fail with `user_not_found`.
#pragma once

#include "model/accounts/second_factor.hpp"
#include "model/ids.hpp"

namespace caucus {

/// Counts a wrong code, or uses up a right one. The node has compared the code
/// with `secret`, but tells nobody until this is applied. Result:
/// `otp_result`. `conflict`: the user has another secret by now, or none.
struct try_code {
  static constexpr unsigned wire_id = 190;
  static constexpr version_number added_in = 3;

  user_id user{};
  std::string secret{};         // as in `second_factor_row`
  std::uint64_t step = 0;       // whose code it is; 0: none
  std::string recovery_hash{};  // instead of `step`
  bool with_reset_link = false; // else the sender has given the password
  std::uint64_t attempt = 0;    // random, and never 0
  unix_ms now_ms = 0;
};

/// The owner turns the second factor on or off, or renews the recovery codes.
/// Turning it on has a `step`, and revokes all tokens. `conflict`: the epoch or
/// the secret has changed since the owner's proof.
struct set_second_factor {
  static constexpr unsigned wire_id = 191;
  static constexpr version_number added_in = 3;

  user_id user{};
  std::uint64_t epoch = 0;
  std::string before{}; // the secret. Empty: none
  std::string after{};
  std::vector<std::string> recovery_hashes{};
  std::uint64_t step = 0; // whose code has confirmed a new secret
  unix_ms now_ms = 0;
};

/// An operator takes the second factor off, which revokes all tokens. `fresh`
/// is false if there was none.
struct remove_second_factor {
  static constexpr unsigned wire_id = 192;
  static constexpr version_number added_in = 3;

  user_id user{};
  unix_ms now_ms = 0;
};

} // namespace caucus
