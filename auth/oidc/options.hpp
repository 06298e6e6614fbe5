// Parses `--oidc`, which configures the identity provider for SSO.
#pragma once

#include "auth/claim_rules.hpp"
#include "support/expected.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace caucus::auth::oidc {

struct options {
  std::string issuer{};
  std::string client_id{};
  std::string secret_file{}; // empty for a public OAuth client
  std::string label = "single sign-on";
  std::string scope = "openid profile email";
  std::string user_claim = "preferred_username";
  std::string name_claim = "name";
  std::string admin_claim = "groups";
  /// Users are admins if and only if `admin_claim` contains this value. If
  /// empty, claims do not affect roles.
  std::string admin_value{};
  /// Set if users cannot change `user_claim` at the identity provider. The
  /// claim is then accepted as proof that they own the existing account with
  /// that name.
  bool trusts_user = false;
  /// If set, `ann@DOMAIN` in `user_claim` means the account `ann`.
  bool strips_domain = false;
  /// `invite=`: whether new accounts need an invitation. Empty if not given.
  std::optional<bool> invite{};
  claim_rules rules{};
  std::string secret{}; // what `secret_file` contains

  /// Whether an SSO login creates an account only with an invite link or an
  /// activation link. By default it does, unless a group or a domain names the
  /// users: anyone may have an account at the provider.
  [[nodiscard]] bool needs_invite() const {
    return invite.value_or(!rules.restricts_users());
  }
};

/// Parses `issuer=URL,client_id=...`, in any order.
[[nodiscard]] expected<options> parse_options(std::string_view text);

/// Whether it is safe to send authorization codes and secrets to `url`: it must
/// use HTTPS or a loopback host.
[[nodiscard]] bool is_secure_url(std::string_view url);

} // namespace caucus::auth::oidc
