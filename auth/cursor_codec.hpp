// Encrypts `sync` cursors, because their Raft log positions would reveal other
// users' activity (docs/internals/decisions/0100-sync-cursor.md).
#pragma once

#include "auth/key_ring.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "model/error.hpp"

namespace caucus::auth {

/// Encrypts and decrypts one user's `sync` cursors with XChaCha20-Poly1305.
struct cursor_codec {
  const key_ring& keys;
  user_id user;
  cluster_id cluster;
  unix_ms now = 0;
  std::string stamp{}; // for `to_text`; see cluster/rollback/disk_stamp.hpp

  /// Encodes `cursor` for the client. Encryption is randomised, so the result
  /// differs on each call. An empty cursor yields an empty string.
  [[nodiscard]] std::string to_text(const sync_cursor& cursor) const;

  /// Decodes a client's cursor. `stamp_out` receives the embedded disk write
  /// position (for rollback detection). Errors:
  /// - errc::bad_request: the cursor is corrupt or belongs to another user.
  /// - errc::cursor_expired: another cluster issued it.
  [[nodiscard]] errc parse(std::string_view text, sync_cursor& out,
                           std::string* stamp_out = nullptr) const;
};

} // namespace caucus::auth
