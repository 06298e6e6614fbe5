// The option `--oidc`: the provider for single sign-on.
#pragma once

#include "auth/claim_rules.hpp"
#include "support/expected.hpp"

#include <string>
#include <string_view>

namespace caucus::auth::oidc {

struct options {
  std::string issuer{};
  std::string client_id{};
  std::string secret_file{}; // empty: a public client
  std::string label = "single sign-on";
  std::string scope = "openid profile email";
  std::string user_claim = "preferred_username";
  std::string name_claim = "name";
  std::string admin_claim = "groups";
  /// People with this value in `admin_claim` are admins, and the others are
  /// not. Empty: claims do not decide roles.
  std::string admin_value{};
  /// People cannot choose their `user_claim`, so it may claim an account.
  bool trusts_user = false;
  /// `ann@DOMAIN` in `user_claim` means the account `ann`.
  bool strips_domain = false;
  /// A new account needs an invite link or an activation link.
  bool needs_invite = false;
  claim_rules rules{};
  std::string secret{}; // what `secret_file` contains
};

/// Parses `issuer=URL,client_id=...`, in any order.
[[nodiscard]] expected<options> parse_options(std::string_view text);

/// Whether codes and secrets may go to this URL: it has TLS, or it is on this
/// machine.
[[nodiscard]] bool is_secure_url(std::string_view url);

} // namespace caucus::auth::oidc
