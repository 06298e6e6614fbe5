// Login restrictions based on an identity provider's claims, shared by `--oidc`
// and `--jwt-issuer`.
#pragma once

#include "auth/claim_set.hpp"
#include "support/expected.hpp"

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace caucus::auth {

/// Maps each NAME in a `NAME=VALUE,...` option to the variable that it sets.
using option_fields
  = std::map<std::string_view,
             std::variant<std::string*, bool*, std::optional<bool>*>>;

struct claim_rules {
  /// Accept email addresses without the `email_verified` claim, which some
  /// identity providers never send.
  bool trusts_email = false;
  std::string domains{}; // allowed domains, space-separated; empty: any
  std::string domain_claim = "email";
  std::string group{}; // required group; empty: no requirement
  std::string group_claim = "groups";
  /// Further restrictions, from another setting for the same issuer.
  std::vector<claim_rules> inherited{};

  /// Adds those restrictions of `other` that these rules do not repeat.
  void inherit(claim_rules other);

  /// Whether a group or a domain is required.
  [[nodiscard]] bool restricts_users() const {
    return !group.empty() || !domains.empty() || !inherited.empty();
  }

  /// Whether every user who satisfies these rules also satisfies `other`.
  [[nodiscard]] bool implies(const claim_rules& other) const;

  /// Returns a text that differs if the restrictions differ.
  [[nodiscard]] std::string to_text() const;
};

/// Parses `NAME=VALUE,...` into `fields` and `rules`.
expected<void> read_option_fields(std::string_view text, option_fields fields,
                                  claim_rules& rules);

/// Whether the provider replaced the claim `name` with a reference to another
/// service, as Entra ID does for users with many groups. Caucus does not follow
/// such references (OpenID Connect Core 1.0, section 5.6.2).
[[nodiscard]] bool has_overage(const claim_set& claims,
                               const std::string& name);

// The rejection reasons of the functions below are logged, so they never quote
// a claim's value.

[[nodiscard]] std::string describe_missing_claim(const claim_set& claims,
                                                 const std::string& name);

/// Rejects the email address in the claim `name` if it is unverified.
expected<void> check_email_verified(const claim_rules& rules,
                                    const claim_set& claims,
                                    const std::string& name);

/// Rejects a user who is outside the allowed domains or lacks the required
/// group.
expected<void> check_claims(const claim_rules& rules, const claim_set& claims);

} // namespace caucus::auth
