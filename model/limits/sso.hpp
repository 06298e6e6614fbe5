// Limits for SSO with OpenID Connect (`--oidc`), and for fetching the keys of
// JWT issuers.
#pragma once

#include <chrono>
#include <cstddef>

namespace caucus::limits {

using namespace std::chrono_literals;

/// Maximum concurrent SSO logins per node. Exceeding the limit returns
/// `unavailable`.
inline constexpr std::size_t sso_requests_max = 256;
/// Maximum pages of user search results that are checked for an existing
/// account on a user's first SSO login. Above this limit, the user needs an
/// activation link to claim the account.
inline constexpr std::size_t sso_search_pages_max = 100;
/// A request to the identity provider fails with `unavailable` after this time.
inline constexpr auto oidc_timeout = 5s;
/// Maximum size of an identity provider response. A larger one fails the login.
inline constexpr std::size_t oidc_response_bytes_max = 128 * 1024;
/// More deeply nested JSON values in a provider response are ignored.
inline constexpr int oidc_depth_max = 16;
/// Maximum cached signing keys of the provider. Further keys are ignored.
inline constexpr std::size_t oidc_keys_max = 64;
/// How long the provider's endpoints and keys are cached. The next login then
/// refetches them.
inline constexpr auto oidc_keys_age_max = 10min;
/// Minimum interval between fetches of the provider's endpoints and keys. A
/// login that needs an earlier refresh waits.
inline constexpr auto oidc_fetch_pause = 1s;
/// How long the keys from a JWT issuer's `jwks_url` are cached. The node then
/// refetches them, and keeps using the cached keys until that succeeds.
inline constexpr auto jwks_age_max = 1min;
/// Maximum tokens per node that wait for the keys from one `jwks_url`.
/// Exceeding the limit returns `unavailable`.
inline constexpr std::size_t jwks_waiting_max = 4096;
/// Maximum size of the OAuth parameters `code`, `state` and `redirect_uri`.
/// Exceeding the limit returns `bad_request`.
inline constexpr std::size_t oidc_field_bytes_max = 4096;
/// Maximum size of `sub` and `issuer` in `sso.link`. Longer values are
/// rejected.
inline constexpr std::size_t identity_claim_bytes_max = 512;
/// Maximum number of entries in `issuer-moves`. A longer list is rejected. Each
/// move adds a read to the logins of that provider's newer users.
inline constexpr std::size_t issuer_moves_max = 8;

} // namespace caucus::limits
