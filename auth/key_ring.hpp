// The keys in `token.key`: the cluster's first one, and one for each rotation
// (docs/internals/decisions/0105-replacing-secrets.md).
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
  /// When it was made. A later key has a higher id, and the first one has 0.
  unix_ms id = 0;
  /// When all older keys stop being valid. 0: at once, whatever a clock says.
  unix_ms older_end_ms = 0;
  std::string bytes{};

  auto operator<=>(const token_key&) const = default;
};

/// The newest key signs and encrypts, the valid ones verify, and all decrypt.
/// Keys are only added, so nodes can merge their rings in any order. Thread
/// safe.
class key_ring {
public:
  static constexpr std::size_t key_bytes = 32;

  /// Whether the file can have this size.
  [[nodiscard]] static bool has_valid_size(std::size_t file_bytes);

  /// Empty until the first `merge`.
  key_ring() = default;
  explicit key_ring(std::string_view file) { (void)merge(file); }

  /// Adds the keys of another node's file. False: the file is malformed, begins
  /// with another key, or would make the ring too large.
  [[nodiscard]] bool merge(std::string_view file);

  /// The content of the file.
  [[nodiscard]] std::string encode() const;

  /// The same, for nodes that have the first key. Empty before any rotation.
  [[nodiscard]] std::string encode_if_rotated() const;

  /// The file with one more random key. The older keys stay valid for
  /// `overlap` at most; 0 ends them at once. Empty: too many keys.
  [[nodiscard]] std::optional<std::string>
  with_new_key(unix_ms now, std::chrono::seconds overlap) const;

  /// The source of what must never change: the Web Push key, and group ids.
  [[nodiscard]] token_key first() const;
  [[nodiscard]] token_key newest() const;

  /// The newest comes first in both.
  [[nodiscard]] std::vector<token_key> all() const;
  [[nodiscard]] std::vector<token_key> valid(unix_ms now) const;

  /// Keys with a lower id have ended.
  [[nodiscard]] unix_ms oldest_valid_id(unix_ms now) const;

private:
  mutable std::mutex mutex_;
  std::vector<token_key> keys_; // guarded by mutex_; sorted
};

} // namespace caucus::auth
