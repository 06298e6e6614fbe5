// The signing keys in `token.key`: the cluster's initial key, plus one per
// rotation (docs/internals/decisions/0093-credentials-and-keys.md).
#pragma once

#include "model/time.hpp"

#include <compare>
#include <cstddef>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::auth {

struct token_key {
  /// The creation time, or 0 for the initial key. Later keys have higher ids.
  unix_ms id = 0;
  /// When all older keys expire. 0 and `is_new_root` mean immediately,
  /// regardless of clock skew.
  unix_ms older_end_ms = 0;
  std::string bytes{};

  static constexpr unix_ms is_new_root = -1; // see `key_ring::root`

  auto operator<=>(const token_key&) const = default;
};

/// The cluster's signing keys. The newest key signs and encrypts, any unexpired
/// key verifies, and even expired keys decrypt. Keys are never removed, so
/// nodes can merge their rings in any order. Thread safe.
class key_ring {
public:
  static constexpr std::size_t key_bytes = 32;

  /// Whether `file_bytes` is a valid size for `token.key`.
  [[nodiscard]] static bool has_valid_size(std::size_t file_bytes);

  /// Creates a key ring that has no keys until the first `merge`.
  key_ring() = default;
  explicit key_ring(std::string_view file) { (void)merge(file); }

  /// Adds the keys from another node's `token.key`. Returns false if the file
  /// is malformed, has a different initial key, or would make the ring too
  /// large.
  [[nodiscard]] bool merge(std::string_view file);

  /// Serialises the ring in the format of `token.key`.
  [[nodiscard]] std::string encode() const;

  /// Like `encode`, but returns an empty string before the first rotation. For
  /// sending to nodes that already have the initial key.
  [[nodiscard]] std::string encode_if_rotated() const;

  /// Returns the encoded ring plus a new random key, or nothing if there are
  /// too many keys. Older keys stay valid for at most `overlap`; 0 expires them
  /// immediately. The new key then becomes the `root`, if `replaces_root`.
  [[nodiscard]] std::optional<std::string>
  with_new_key(unix_ms now, std::chrono::seconds overlap,
               bool replaces_root = false) const;

  /// The source of the values that must survive a routine rotation, but not a
  /// leak: the Web Push key and group ids.
  [[nodiscard]] token_key root() const;
  [[nodiscard]] token_key first() const;
  [[nodiscard]] token_key newest() const;

  /// A hash that survives rotations, and changes if `token.key` is replaced. It
  /// reveals nothing about the keys.
  [[nodiscard]] std::uint64_t fingerprint() const;

  /// `all` and `valid` return the newest key first.
  [[nodiscard]] std::vector<token_key> all() const;
  [[nodiscard]] std::vector<token_key> valid(unix_ms now) const;

  /// Signing keys with an id below the result have expired.
  [[nodiscard]] unix_ms oldest_valid_id(unix_ms now) const;

private:
  mutable std::mutex mutex_;
  std::vector<token_key> keys_; // guarded by mutex_; sorted
};

} // namespace caucus::auth
