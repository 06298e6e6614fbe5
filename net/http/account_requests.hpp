// Requests from HTTP that the accounts and the hooks take, and their answer.
#pragma once

#include "model/accounts/invite.hpp"
#include "model/accounts/logins.hpp"
#include "model/error.hpp"
#include "net/admission/client_address.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus::net {

struct credentials {
  std::string user;
  std::string password;
  std::string name{};       // only to register; empty: the user's id
  std::string activation{}; // only to register; empty: none
  caller from{};
  std::string setup{};  // only to register: the code of the setup link
  std::string invite{}; // only to register: the code of an invite link
  std::string otp{};    // from the authenticator app, or a recovery code
  std::string token{};  // only to log in: re-authenticates this token's login
};

/// The owner of an account changes its second factor.
struct second_factor_change : credentials {
  enum class kind : std::uint8_t { enable, disable, renew };

  kind action = kind::enable;
  // Only to enable: the new secret, and a code of it.
  std::string secret{};
  std::string new_otp{};
};

/// Somebody has opened a reset link.
struct reset_request {
  std::string code;
  std::optional<std::string> password{}; // absent: only checks the link
  caller from{};
  std::string otp{}; // as in `credentials`
};

/// A program posts to an incoming hook.
struct hook_request {
  std::string token;
  std::string body;
  address_key address = 0;
  bool is_too_large = false;
};

/// The start of a single sign-on, or its end.
struct sign_on_request {
  std::string redirect_uri{};
  std::string verifier{};
  std::string state{}; // only at the start
  std::string code{};  // only at the end
  // Only at the end, and as in `credentials`.
  std::string invite{};
  std::string activation{};
  caller from{};
};

/// In place of a login's id: all logins but the caller's own.
inline constexpr std::string_view other_logins = "others";

/// What anybody who has an invite link may know.
struct invite_preview {
  invite_state state = invite_state::active;
  std::string creator_name{};
  std::string title{};
  std::optional<std::uint32_t> members{};
  bool may_register = false;
};

struct second_factor_facts {
  bool is_enabled = false;
  bool is_available = false;
  bool is_required = false;
  std::uint32_t recovery_codes_left = 0;
  std::vector<std::string> recovery_codes{}; // only when they are new
  /// For the audit log: `totp` or `recovery_code`. Empty: no code was checked.
  std::string_view checked_code{};
};

/// The answer to any of these. A refusal is a value too, because it may say
/// when to try again.
struct account_answer {
  errc error = errc::none;
  std::string text{}; // text of the error
  /// A refusal has it only if the password or the reset link was right.
  user_id user{};
  std::string token{}; // empty: no new token
  unix_ms expires_ms = 0;
  std::uint32_t retry_after_ms = 0; // only of an error; 0: unknown
  user_id reset_by{};               // who has made the reset link
  std::string url{};                // only at the start of a single sign-on
  conv_id conv{};                   // the group that a new user has joined
  invite_preview invite{}; // only for an invite link: `user` has made it
  std::vector<login_state> logins{};
  std::uint64_t own_login = 0; // the id of the caller's, among `logins`
  second_factor_facts second_factor{};
};

} // namespace caucus::net
