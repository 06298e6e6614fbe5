// Decides which of a user's tokens are valid.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <algorithm>

namespace caucus {

/// The facts of a token that decide whether it is valid, besides the signature.
struct token_facts {
  /// Tells the token from the user's other tokens. With a `serial`, it is the
  /// id of the login, and so the same after a renewal.
  std::uint64_t hash = 0;
  /// The user's epoch when the token was made. Unused for external issuers.
  std::uint64_t epoch = 0;
  unix_ms issued_ms = 0;
  /// Who made the token: `issuer_hash`; 0: this cluster. External issuers do
  /// not know epochs, so `issued_ms` counts for their tokens.
  std::uint64_t issuer = 0;
  /// `token_rule::last_serial` once the login was listed. 0: the token belongs
  /// to no login, or is from before the list.
  std::uint64_t serial = 0;

  static constexpr std::tuple added_fields{
    added_field{&token_facts::serial, 3}};

  bool operator==(const token_facts&) const = default;
};

/// Returns a number for the name of an issuer. Never 0.
[[nodiscard]] inline std::uint64_t issuer_hash(std::string_view name) noexcept {
  const auto hash = stable_hash(name);
  return hash == 0 ? 1 : hash;
}

/// The `issuer` in the token_facts of service keys. A user with this issuer can
/// log in only with a key. No external issuer can have this name, because of
/// the zero byte.
[[nodiscard]] inline std::uint64_t key_issuer() noexcept {
  return issuer_hash(std::string_view{"caucus\0key", 10});
}

/// A token that was revoked. It is kept until it would have expired.
struct ended_token {
  std::uint64_t hash = 0;
  unix_ms expires_ms = 0;

  bool operator==(const ended_token&) const = default;
};

/// Decides which of a user's tokens are valid. Stored beside the password.
struct token_rule {
  /// This cluster's own tokens are valid only in the epoch that they name.
  std::uint64_t epoch = 0;
  /// When the epoch last changed; 0: never. Older external tokens are invalid.
  unix_ms since_ms = 0;
  /// Tokens that were revoked one by one; at most limits::ended_tokens_max.
  std::vector<ended_token> ended{};
  /// Who makes the user's tokens, as in `token_facts`. No other issuer's tokens
  /// are valid for the user.
  std::uint64_t issuer = 0;
  /// The user cannot log in: no token is valid.
  bool disabled = false;
  /// The ids of the listed logins. A token with a serial needs its own here.
  std::vector<std::uint64_t> login_ids{};
  std::uint64_t last_serial = 0; // counts the logins that were ever listed
  /// The logins from before the list were ended: every token needs its id here.
  bool only_listed = false;

  static constexpr std::tuple added_fields{
    added_field{&token_rule::login_ids, 3},
    added_field{&token_rule::last_serial, 3},
    added_field{&token_rule::only_listed, 3}};

  [[nodiscard]] bool lists(const token_facts& token) const {
    return std::ranges::count(login_ids, token.hash) > 0;
  }

  /// False if all of the user's tokens were revoked after `token` was made.
  [[nodiscard]] bool is_current(const token_facts& token) const {
    return token.issuer == 0 ? token.epoch == epoch
                             : since_ms == 0 || token.issued_ms > since_ms;
  }

  [[nodiscard]] bool allows(const token_facts& token) const {
    return !disabled && token.issuer == issuer && is_current(token)
           && std::ranges::count(ended, token.hash, &ended_token::hash) == 0
           && ((token.serial == 0 && !only_listed) || lists(token));
  }

  /// Like `allows`, but this rule may be out of date. Also accepts a token of a
  /// newer epoch or login, because the shard that allowed it has a newer rule.
  [[nodiscard]] bool may_allow(const token_facts& token) const {
    return allows(token)
           || (token.issuer == 0 && issuer == 0
               && (token.epoch > epoch
                   || (token.epoch == epoch && token.serial > last_serial)));
  }

  bool operator==(const token_rule&) const = default;
};

} // namespace caucus
