// The cluster's service keys on this node: finds a key by its text.
#pragma once

#include "model/accounts/token_rule.hpp"
#include "model/cluster/cluster.hpp"
#include "model/error.hpp"

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::auth {

/// Every key begins with this, and no other token does.
inline constexpr std::string_view key_prefix = "ck_";

/// `count` random bytes as base64url.
[[nodiscard]] std::string random_text(std::size_t count);

/// The text of a new key: `key_prefix` and 32 random bytes as base64url.
[[nodiscard]] std::string new_key();

/// The SHA-256 of a key's text. The cluster stores only this.
[[nodiscard]] std::string hash_of_key(std::string_view text);

[[nodiscard]] token_facts facts_of(const service_key& key) noexcept;

/// A rule that refuses these keys, but no others of the same name.
[[nodiscard]] token_rule rule_against(const std::vector<service_key>& keys);

/// Thread safe.
class key_registry {
public:
  /// Takes the keys of a newer cluster map. Returns the old keys that it
  /// removes or changes: their sessions must end. Each old secret counts as a
  /// key.
  [[nodiscard]] std::vector<service_key> take(std::vector<service_key> keys);

  /// Finds the key with this text, and notes that it is used today. Returns
  /// errc::none and fills `out`, or returns bad_token or token_expired.
  [[nodiscard]] errc find(std::string_view text, unix_ms now, service_key& out);

  /// The keys that were used here on a later day than the cluster map says.
  [[nodiscard]] std::vector<service_key> used() const;

private:
  mutable std::mutex mutex_;
  std::vector<service_key> keys_;       // guarded by mutex_
  std::map<std::string, unix_ms> used_; // guarded by mutex_; hash -> day
};

} // namespace caucus::auth
