// Decides which of a user's tokens are valid.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <algorithm>

namespace caucus {

/// The token claims that determine validity once the signature is verified.
struct token_facts {
  /// Identifies the token among the user's tokens. If `serial` is set, this is
  /// the session id, which stays the same across renewals.
  std::uint64_t hash = 0;
  /// The user's token epoch at issue time. Unused for external issuers.
  std::uint64_t epoch = 0;
  unix_ms issued_ms = 0;
  /// The `issuer_hash` of the token's issuer, or 0 for this cluster. External
  /// tokens have no epoch, so their revocation is checked against `issued_ms`.
  std::uint64_t issuer = 0;
  /// The value of `token_rule::last_serial` after the session was recorded. 0
  /// if the token has no session, or predates session tracking.
  std::uint64_t serial = 0;

  static constexpr std::tuple added_fields{
    added_field{&token_facts::serial, 3}};

  bool operator==(const token_facts&) const = default;
};

/// Hashes an issuer name. Never returns 0.
[[nodiscard]] inline std::uint64_t issuer_hash(std::string_view name) noexcept {
  const auto hash = stable_hash(name);
  return hash == 0 ? 1 : hash;
}

/// The `token_facts::issuer` value for API keys. A user with this issuer can
/// authenticate only with an API key. The null byte prevents a collision with
/// the name of an external issuer.
[[nodiscard]] inline std::uint64_t key_issuer() noexcept {
  return issuer_hash(std::string_view{"caucus\0key", 10});
}

/// A token that was revoked. It is kept until it would have expired.
struct ended_token {
  std::uint64_t hash = 0;
  unix_ms expires_ms = 0;

  bool operator==(const ended_token&) const = default;
};

/// A user's token revocation state. Stored with the password hash.
struct token_rule {
  /// Tokens issued by this cluster are valid only if they carry this epoch.
  std::uint64_t epoch = 0;
  /// When the epoch last changed, or 0 if never. External tokens issued up to
  /// this time are invalid.
  unix_ms since_ms = 0;
  /// Individually revoked tokens; at most limits::ended_tokens_max.
  std::vector<ended_token> ended{};
  /// The only issuer whose tokens are valid for the user. See `token_facts`.
  std::uint64_t issuer = 0;
  /// The user cannot log in: no token is valid.
  bool disabled = false;
  /// The ids of the user's sessions. A token with a serial number is valid only
  /// while its session is in this list.
  std::vector<std::uint64_t> login_ids{};
  std::uint64_t last_serial = 0; // the number of sessions ever recorded
  /// True if the sessions that predate session tracking were revoked. Tokens
  /// without a serial number must then also be in `login_ids`.
  bool only_listed = false;

  static constexpr std::tuple added_fields{
    added_field{&token_rule::login_ids, 3},
    added_field{&token_rule::last_serial, 3},
    added_field{&token_rule::only_listed, 3}};

  [[nodiscard]] bool lists(const token_facts& token) const {
    return std::ranges::count(login_ids, token.hash) > 0;
  }

  /// False if all of the user's tokens were revoked after `token` was issued.
  [[nodiscard]] bool is_current(const token_facts& token) const {
    return token.issuer == 0 ? token.epoch == epoch
                             : since_ms == 0 || token.issued_ms > since_ms;
  }

  [[nodiscard]] bool allows(const token_facts& token) const {
    return !disabled && token.issuer == issuer && is_current(token)
           && std::ranges::count(ended, token.hash, &ended_token::hash) == 0
           && ((token.serial == 0 && !only_listed) || lists(token));
  }

  /// Like `allows`, but for a possibly stale copy of the rule. Also accepts
  /// tokens from a later epoch or session, which the user's shard has validated
  /// against newer state.
  [[nodiscard]] bool may_allow(const token_facts& token) const {
    return allows(token)
           || (token.issuer == 0 && issuer == 0
               && (token.epoch > epoch
                   || (token.epoch == epoch && token.serial > last_serial)));
  }

  bool operator==(const token_rule&) const = default;
};

} // namespace caucus
