// Tracks the access that each API key has granted, so that an operator can
// revoke that access if the key is stolen
// (docs/internals/decisions/0033-privileges-and-audit.md).
#pragma once

#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// Identifies an API key, even a deleted one. The creation time distinguishes
/// keys that reuse a name.
struct key_ref {
  std::string name{};
  unix_ms created_ms = 0;

  bool operator==(const key_ref&) const = default;
};

/// The "provenance" of a command, or of an object that the command created: the
/// sender's own API key, and all API keys that gave the sender access. Empty
/// for an operator, or if no API key was involved.
using key_list = std::vector<key_ref>;

inline constexpr const char* revoked_key_text
  = "this access was granted by an API key that has been revoked";

/// What an API key did to an account. The values are stored on disk, so never
/// renumber them.
enum class grant_kind : std::uint8_t {
  claim = 0,    // set up the account's first login method
  tokens = 1,   // issued tokens
  password = 2, // set the password, which the user may have changed since
  role = 3,     // made the user an admin
  enabled = 4,  // re-enabled the account
  device = 5,   // registered a push device
  reset = 6,    // created a password reset link that is still unused
  email = 7,    // set the email address
  last = email,
};

constexpr auto added_values(grant_kind) {
  return std::array{added_value{grant_kind::email, 5}};
}

/// Records one change that an API key made to an account. The record is deleted
/// when the change is no longer in effect.
struct key_grant {
  key_ref key{};
  grant_kind kind = grant_kind::claim;
  std::string device{}; // the device name, for `grant_kind::device`
  unix_ms at_ms = 0;

  bool operator==(const key_grant&) const = default;
};

using key_grants = std::vector<key_grant>;

[[nodiscard]] std::string_view to_string(grant_kind kind) noexcept;

[[nodiscard]] bool has_key(const key_list& keys, std::string_view name);

/// Appends the API keys from `more` that are not yet in `list`.
void merge_keys(key_list& list, const key_list& more);

/// Whether `grants` records that the API key named `key` made this kind of
/// change to the account.
[[nodiscard]] bool has_grant(const key_grants& grants, std::string_view key,
                             grant_kind kind);

/// The API keys that gave an account its credentials or its permissions.
[[nodiscard]] key_list keys_behind_rights(const key_grants& grants);

/// The API keys whose holders could currently be logged in to the account.
[[nodiscard]] key_list keys_behind_login(const key_grants& grants, unix_ms now);

/// Whether `grants` already records that each of these API keys recently issued
/// a token for the account. If so, a new token needs no new record: one record
/// covers a period of limits::token_grant_time.
[[nodiscard]] bool covers_token(const key_grants& grants, const key_list& keys,
                                unix_ms now);

/// Records that each of these API keys made a change of this `kind` to the
/// account. Returns false if the account then exceeds limits::key_grants_max,
/// in which case the caller must discard the change.
[[nodiscard]] bool add_grants(key_grants& grants, const key_list& keys,
                              grant_kind kind, unix_ms now,
                              const std::string& device = {});

void erase_grants(key_grants& grants, grant_kind kind);

} // namespace caucus
