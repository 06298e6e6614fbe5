// External JWT issuers: configuration, keys and token verification.
#pragma once

#include "auth/claim_rules.hpp"
#include "auth/oidc/options.hpp"
#include "auth/token.hpp"
#include "model/error.hpp"
#include "model/time.hpp"
#include "support/expected.hpp"

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::auth {

/// The parsed value of one `--jwt-issuer` option.
struct issuer_options {
  std::string issuer;             // the expected `iss` claim
  std::string audience;           // required in `aud`; `none`: no `aud`
  std::string user_claim = "sub"; // the claim that holds the user id
  /// Key file paths. Exactly one of the four, or `jwks_url`, must be set.
  std::string key;      // a public key in PEM: RSA or EC P-256
  std::string jwks;     // several keys, a JWK set (RFC 7517)
  std::string secret;   // raw bytes; a final newline is ignored
  std::string secret64; // like `secret`, but base64-encoded
  claim_rules rules{};
  std::string jwks_url{};
};

/// The algorithms that we accept (RFC 7518, section 3.1).
enum class signature_kind : std::uint8_t { hs256, rs256, es256 };

/// A verification key, bound to one algorithm. A token's `alg` header only
/// selects the key and never changes how it is used. This prevents algorithm
/// confusion attacks (RFC 8725, section 3.1).
struct issuer_key {
  std::string id; // `kid`; empty: tried for every token
  signature_kind kind = signature_kind::hs256;
  std::string bytes; // a public key as PEM, or a secret
};

struct issuer {
  std::string name;
  std::string audience;
  std::string user_claim;
  std::vector<issuer_key> keys;
  claim_rules rules{};
  std::string jwks_url{}; // the source of `keys`; empty: a key file
  /// The `oidc` setting, if this issuer is also the SSO provider.
  std::optional<oidc::options> sso{};
  /// False below cluster version 6, where all nodes must agree with release
  /// 1.2.
  bool requires_audience = true;

  /// Whether tokens for any application could be taken for ours. A provider
  /// signs them all with one key pair, whereas a shared secret is made for one
  /// recipient (RFC 8725, section 3.9).
  [[nodiscard]] bool lacks_audience() const;

  /// The operator's own application decides who gets a JWT, so only an
  /// explicit `invite=true` restricts them.
  [[nodiscard]] bool may_create_accounts() const {
    return !sso || !sso->invite.value_or(false);
  }

  /// Whether a JWT's username proves ownership of an unclaimed account.
  [[nodiscard]] bool may_claim_accounts() const {
    return !sso || sso->trusts_user || user_claim == "sub";
  }
};

/// Parses `issuer=...,audience=...,user=...,key=FILE`, in any order. `jwks`,
/// `jwks_url`, `secret` or `secret64` can replace `key`.
[[nodiscard]] expected<issuer_options> parse_issuer(std::string_view text);

/// Parses the issuer's keys from `file`, the contents of its key file. Rejects
/// RSA keys below 2048 bits, curves other than P-256, and secrets shorter than
/// 32 bytes. Skips unsuitable keys in a JWK set, but fails if none remains.
/// An issuer with a `jwks_url` has no key file, and starts without keys.
[[nodiscard]] expected<issuer> load_issuer(const issuer_options& options,
                                           const std::string& file);

/// Returns the supported keys of a JWK set, or an empty list if `text` is not a
/// JWK set. Never throws.
[[nodiscard]] std::vector<issuer_key> read_jwks(std::string_view text);

/// Verifies a token from one of `issuers`: format, algorithm, signature,
/// audience, user and validity period. Returns errc::none and fills `out`, or
/// returns bad_token or token_expired and fills `rejection`.
[[nodiscard]] errc verify_external(const std::vector<issuer>& issuers,
                                   std::string_view token, unix_ms now,
                                   claims& out, token_rejection& rejection);

/// Like `verify_external`, but checks neither the user nor the token size.
/// Returns all claims as JSON.
[[nodiscard]] expected<std::string, token_rejection>
verified_claims(const issuer& who, std::string_view token, unix_ms now);

/// The current list of issuers. Thread safe: a reload replaces the whole list.
class issuer_registry {
public:
  using list = std::shared_ptr<const std::vector<issuer>>;

  /// Keeps the fetched keys of each `jwks_url` that stays in use.
  void set(std::vector<issuer> issuers);

  /// Replaces the keys of all issuers with this `jwks_url`. Returns true if
  /// that has removed a key.
  bool set_keys(const std::string& jwks_url,
                const std::vector<issuer_key>& keys);

  /// Whether the key and the rules behind a `claims::issuer_mark` still apply.
  [[nodiscard]] bool has_mark(std::uint64_t mark) const;

  [[nodiscard]] std::set<std::string> jwks_urls() const;

  [[nodiscard]] list get() const {
    std::lock_guard guard{mutex_};
    return issuers_;
  }

private:
  mutable std::mutex mutex_;
  /// Guarded by mutex_. Never null.
  list issuers_ = std::make_shared<const std::vector<issuer>>();
};

} // namespace caucus::auth
