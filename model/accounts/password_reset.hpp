// The password reset state of an account.
#pragma once

#include "model/accounts/key_grant.hpp"
#include "model/accounts/token_rule.hpp"
#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

namespace caucus {

inline constexpr std::string_view activation_link_has_ended
  = "This activation link is no longer valid. Ask for a new one.";

/// The payload of a password reset link. The account stores only the most
/// recent link, which invalidates earlier links.
struct reset_link {
  user_id user{};
  // The user or API key that created the password reset link. Empty if an
  // operator created it on the command line.
  user_id by{};
  unix_ms expires_ms = 0;

  bool operator==(const reset_link&) const = default;
};

/// A password reset link that has not been used yet.
struct pending_reset {
  reset_link link{};
  key_list provenance{};
  token_facts by_token{};       // the token of the user who created the link
  bool is_self_service = false; // the user asked for it by email

  static constexpr std::tuple added_fields{
    added_field{&pending_reset::is_self_service, 5}};

  bool operator==(const pending_reset&) const = default;
};

/// A completed password reset, kept so that the user can be informed.
struct password_reset {
  user_id by{}; // who created the password reset link
  unix_ms at_ms = 0;
  std::uint64_t ended_epoch = 0; // the token epoch that the reset revoked

  bool operator==(const password_reset&) const = default;
};

} // namespace caucus
