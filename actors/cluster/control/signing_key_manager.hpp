// Makes new keys of tokens, stores them, and gives them to the other nodes.
#pragma once

#include "actors/cluster/control/controller_core.hpp"

#include <string>
#include <vector>

namespace caucus {

/// A part of every controller. The keys never enter a log, so no copy of the
/// store has them.
class signing_key_manager : actor_scoped {
public:
  explicit signing_key_manager(controller_core& core);

  /// Returns the nodes that have stored the new key. Fails with errc::too_large
  /// if there are too many keys, or as `take` does.
  task<std::vector<node_id>> rotate(bool ends_older);

  /// Adds the keys in `file`, and stores the ring. errc::conflict: they are of
  /// another cluster. errc::internal: the disk failed, and the keys hold only
  /// until a restart.
  caf::error take(const std::string& file);

  /// The link's handshake may have brought keys, or missed the newest one.
  void on_link_up(node_id peer);

private:
  caf::error store(const std::string& file);
  caf::error report_failure(errc code, const std::string& why);

  controller_core& core_;
  auth::key_ring& ring_;
  std::string stored_;    // on disk
  std::string announced_; // to the other nodes, and to the sessions
};

} // namespace caucus
