// The authorization code flow of OpenID Connect, with PKCE (RFC 7636): what a
// node sends to the provider, and how it reads the answers. Sends nothing.
#pragma once

#include "auth/issuer.hpp"
#include "auth/oidc/account_choice.hpp"
#include "auth/oidc/options.hpp"
#include "support/expected.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::auth::oidc {

/// What discovery finds out.
struct provider {
  std::string authorization_url{};
  std::string token_url{};
  std::string keys_url{};
  std::string userinfo_url{}; // empty: none
  bool wants_secret_in_body = false;
  std::vector<issuer_key> keys{};
};

/// What the client remembers during one login. The PKCE challenge and the nonce
/// are hashes of `verifier`, so no node has to remember anything.
struct attempt {
  std::string redirect_uri{};
  std::string verifier{};
};

struct form_post {
  std::vector<std::string> headers{};
  std::string body{};
};

struct provider_tokens {
  std::string id_token{};
  std::string access_token{};
};

/// The claims about a person that a login needs. Empty: the claim is absent.
struct person {
  std::string subject{};
  std::string user{};
  std::string name{};
  std::optional<bool> is_admin{};
  std::string refusal{}; // why this person may not log in. Empty: they may
  claim_set claims{};
};

struct id_token_error {
  std::string text{}; // for the log
  /// None of the keys has signed it. The provider may have a new one.
  bool needs_other_key = false;
};

[[nodiscard]] std::string discovery_url(const options& settings);

/// Reads everything except the keys.
[[nodiscard]] expected<provider> read_discovery(const options& settings,
                                                std::string_view text);

/// Leaves out shared secrets, because everybody can fetch this JWK set.
[[nodiscard]] std::vector<issuer_key> read_public_keys(std::string_view text);

/// Where the browser goes to log in.
[[nodiscard]] std::string make_login_url(const options& settings,
                                         const provider& endpoints,
                                         const attempt& login,
                                         std::string_view state);

/// The request that exchanges `code` for tokens.
[[nodiscard]] form_post make_token_request(const options& settings,
                                           const provider& endpoints,
                                           const attempt& login,
                                           std::string_view code);

[[nodiscard]] expected<provider_tokens> read_tokens(std::string_view text);

/// Follows OpenID Connect Core 1.0, section 3.1.3.7.
[[nodiscard]] expected<person, id_token_error>
check_id_token(const options& settings, const std::vector<issuer_key>& keys,
               const attempt& login, std::string_view token, unix_ms now);

/// Whether the UserInfo endpoint may know more. Many providers put only `sub`
/// into the ID token.
[[nodiscard]] bool lacks_claims(const options& settings, const person& known);

/// Adds the absent claims from an answer of the UserInfo endpoint.
[[nodiscard]] expected<person>
add_userinfo(const options& settings, person known, std::string_view text);

/// Names a person for good: a hash of the issuer and `sub`. Every other claim
/// may change, or pass to somebody else.
[[nodiscard]] std::string identity_of(const options& settings,
                                      const person& known);

/// What the claims say about the account for the person's first login.
[[nodiscard]] newcomer describe_newcomer(const options& settings,
                                         const person& known);

} // namespace caucus::auth::oidc
