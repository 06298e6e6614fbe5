// This node's in-memory copy of the cluster's API keys.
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

/// Distinguishes API keys from all other tokens.
inline constexpr std::string_view key_prefix = "ck_";

/// `count` random bytes as base64url.
[[nodiscard]] std::string random_text(std::size_t count);

/// Generates an API key: `key_prefix` and 32 random bytes as base64url.
[[nodiscard]] std::string new_key();

/// Returns the SHA-256 hash of an API key. The cluster stores only the hash.
[[nodiscard]] std::string hash_of_key(std::string_view text);

[[nodiscard]] token_facts facts_of(const service_key& key) noexcept;

/// Returns a `token_rule` that revokes exactly these API keys. Other keys with
/// the same name stay valid.
[[nodiscard]] token_rule
revocation_rule_for(const std::vector<service_key>& keys);

/// Authenticates API keys and tracks the day of their last use. Thread safe.
class key_registry {
public:
  /// Replaces the API keys with those from newer cluster metadata. Returns the
  /// removed and changed keys; the caller must close the connections that use
  /// them. Each previous secret of a rotated key is treated as a separate key.
  [[nodiscard]] std::vector<service_key> take(std::vector<service_key> keys);

  /// Looks up the API key `text` and records today as its last use. Returns
  /// errc::none and fills `out`, or returns bad_token or token_expired.
  [[nodiscard]] errc find(std::string_view text, unix_ms now, service_key& out);

  /// Whether the API key with these `facts_of` exists.
  [[nodiscard]] bool contains(const token_facts& key) const;

  /// Returns the API keys whose last use on this node is more recent than the
  /// day recorded in the cluster metadata.
  [[nodiscard]] std::vector<service_key> used() const;

private:
  mutable std::mutex mutex_;
  std::vector<service_key> keys_;       // guarded by mutex_
  std::map<std::string, unix_ms> used_; // guarded by mutex_; hash -> day
};

} // namespace caucus::auth
