// Trusted external issuers of tokens: their options, keys and checks.
#pragma once

#include "auth/claim_rules.hpp"
#include "auth/token.hpp"
#include "model/error.hpp"
#include "model/time.hpp"
#include "support/expected.hpp"

#include <cstdint>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::auth {

/// The operator's description of an issuer (`--jwt-issuer`).
struct issuer_options {
  std::string issuer;             // its `iss` claim
  std::string audience;           // required in `aud`; empty: not checked
  std::string user_claim = "sub"; // the claim with the user's name
  /// Paths of files. Exactly one must be given.
  std::string key;      // a public key in PEM: RSA or EC P-256
  std::string jwks;     // several keys, a JWK set (RFC 7517)
  std::string secret;   // raw bytes; a final newline is ignored
  std::string secret64; // the same, encoded in base64
  claim_rules rules{};
};

/// The algorithms that we accept (RFC 7518, section 3.1).
enum class signature_kind : std::uint8_t { hs256, rs256, es256 };

/// A key for one kind of signature. The algorithm that a token names only
/// selects a key. It never changes how the key is used, which would allow
/// forgery (RFC 8725, section 3.1).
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
};

/// Parses `issuer=...,audience=...,user=...,key=FILE`, in any order. `jwks`,
/// `secret` or `secret64` can replace `key`.
[[nodiscard]] expected<issuer_options> parse_issuer(std::string_view text);

/// Reads the issuer's keys from the bytes of its `file`. Refuses RSA below 2048
/// bits, other curves, and secrets that have less than 32 bytes. In a JWK set
/// it skips unsuitable keys, but fails if none is left.
[[nodiscard]] expected<issuer> load_issuer(const issuer_options& options,
                                           const std::string& file);

/// Returns the keys of a JWK set that we can use. Never throws. Returns none if
/// the text is no JWK set.
[[nodiscard]] std::vector<issuer_key> read_jwks(std::string_view text);

/// Checks a token of one of `issuers`: form, algorithm, signature, audience,
/// user and times. Returns errc::none and fills `out`, or returns bad_token or
/// token_expired and fills `refusal`.
[[nodiscard]] errc verify_external(const std::vector<issuer>& issuers,
                                   std::string_view token, unix_ms now,
                                   claims& out, token_refusal& refusal);

/// Makes the same checks, except for the user and the token's size. Returns all
/// claims as JSON.
[[nodiscard]] expected<std::string, token_refusal>
verified_claims(const issuer& who, std::string_view token, unix_ms now);

/// The current list of issuers. Thread safe: a reload replaces the whole list.
class issuer_registry {
public:
  using list = std::shared_ptr<const std::vector<issuer>>;

  void set(std::vector<issuer> issuers) {
    auto fresh
      = std::make_shared<const std::vector<issuer>>(std::move(issuers));
    std::lock_guard guard{mutex_};
    issuers_ = std::move(fresh);
  }

  /// Null before the first `set`.
  [[nodiscard]] list get() const {
    std::lock_guard guard{mutex_};
    return issuers_;
  }

private:
  mutable std::mutex mutex_;
  list issuers_; // guarded by mutex_
};

} // namespace caucus::auth
