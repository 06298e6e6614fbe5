// Records what service keys have made, so that an operator can revoke it after
// a theft (docs/internals/decisions/0037-what-a-key-has-made.md).
#pragma once

#include "model/time.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// Names a service key, also after its removal. The time tells it from a later
/// key with the same name.
struct key_ref {
  std::string name{};
  unix_ms created_ms = 0;

  bool operator==(const key_ref&) const = default;
};

/// The keys behind a command, or behind the thing that it made: the sender's
/// key, and all keys that gave the sender its access. Empty: an operator, or a
/// person who owes nothing to a key.
using key_list = std::vector<key_ref>;

inline constexpr const char* revoked_key_text
  = "this access was granted by an API key that has been revoked";

/// What a key can do to an account. Numbers are on disk: never renumber.
enum class grant_kind : std::uint8_t {
  claim = 0,    // was the first to open it
  tokens = 1,   // made tokens for it
  password = 2, // set its password, which the user may have changed since
  role = 3,     // made the user an admin
  enabled = 4,  // enabled it after it was disabled
  device = 5,   // registered a push device
  reset = 6,    // made a reset link that nobody has used yet
  last = reset,
};

/// One thing that a key has made in an account. It goes when the thing goes.
struct key_grant {
  key_ref key{};
  grant_kind kind = grant_kind::claim;
  std::string device{}; // only for `device`: its name
  unix_ms at_ms = 0;

  bool operator==(const key_grant&) const = default;
};

using key_grants = std::vector<key_grant>;

[[nodiscard]] std::string_view to_string(grant_kind kind) noexcept;

[[nodiscard]] bool has_key(const key_list& keys, std::string_view name);

/// Appends the keys that `list` lacks.
void merge_keys(key_list& list, const key_list& more);

/// Whether the key with this name has made something of this kind.
[[nodiscard]] bool has_grant(const key_grants& grants, std::string_view key,
                             grant_kind kind);

/// The keys that gave an account its login or its rights.
[[nodiscard]] key_list keys_behind_rights(const key_grants& grants);

/// The keys whose holders may be logged in to an account now.
[[nodiscard]] key_list keys_behind_login(const key_grants& grants, unix_ms now);

/// Whether the grants already cover a token that `keys` make now. One grant
/// covers the tokens of limits::token_grant_time.
[[nodiscard]] bool covers_token(const key_grants& grants, const key_list& keys,
                                unix_ms now);

/// Records that `keys` have made something. False: the account has more than
/// limits::key_grants_max, so the caller must discard the change.
[[nodiscard]] bool add_grants(key_grants& grants, const key_list& keys,
                              grant_kind kind, unix_ms now,
                              const std::string& device = {});

void erase_grants(key_grants& grants, grant_kind kind);

} // namespace caucus
