// Rotates, persists and distributes the token signing keys.
#pragma once

#include "actors/cluster/control/controller_core.hpp"

#include <string>
#include <vector>

namespace caucus {

/// Manages the token signing keys for a node's controller actor. Signing keys
/// are never written to a Raft log, so a copy of the database does not contain
/// them.
class signing_key_manager : actor_scoped {
public:
  explicit signing_key_manager(controller_core& core);

  /// Creates a signing key, and returns the nodes that have stored it. Fails
  /// with errc::too_large if there are too many keys, or with the errors of
  /// `take`.
  task<std::vector<node_id>> rotate(bool ends_older);

  /// Merges the signing keys in `file` into the key ring, and persists it.
  /// Fails with errc::conflict if they belong to another cluster.
  /// errc::internal means that the write failed, so the keys are lost on
  /// restart.
  caf::error take(const std::string& file);

  /// Persists any signing keys received in the cluster link handshake, and
  /// sends the key ring to the peer in case the handshake missed the latest
  /// key.
  void on_link_up(node_id peer);

private:
  caf::error store(const std::string& file);
  caf::error report_failure(errc code, const std::string& why);

  controller_core& core_;
  auth::key_ring& ring_;
  std::string stored_;    // the key ring as last persisted
  std::string announced_; // as last announced to peers and connections
};

} // namespace caucus
