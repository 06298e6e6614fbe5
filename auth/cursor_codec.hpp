// Encrypts the cursor of `sync`, because its log positions show when other
// people write (docs/internals/decisions/0100-one-cursor.md).
#pragma once

#include "auth/key_ring.hpp"
#include "model/conversations/sync_cursor.hpp"
#include "model/version.hpp"

namespace caucus::auth {

/// Converts one user's cursors to text and back, with XChaCha20-Poly1305. Below
/// `version_1_1`, it writes the plain text of 1.0.0.
struct cursor_codec {
  const key_ring& keys;
  user_id user;
  cluster_id cluster;
  version_number version = 0; // of the cluster
  unix_ms plain_end_ms = 0;   // see `setting_plain_cursors_end`
  unix_ms now = 0;
  std::string stamp{}; // for `to_text`; see cluster/rollback/disk_stamp.hpp

  /// An encrypted text is different each time. Empty: the cursor is empty.
  [[nodiscard]] std::string to_text(const sync_cursor& cursor) const;

  /// errc::bad_request: the text is damaged, or is another user's.
  /// errc::cursor_expired: this cluster did not make it, or it is plain and
  /// `plain_end_ms` has passed. `stamp_out` gets an encrypted text's stamp.
  [[nodiscard]] errc parse(std::string_view text, sync_cursor& out,
                           std::string* stamp_out = nullptr) const;

  /// False: a client may have forged the text.
  [[nodiscard]] static bool is_encrypted(std::string_view text);
};

} // namespace caucus::auth
