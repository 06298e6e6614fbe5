// Lets nodes find each other again after their addresses have changed.
#pragma once

#include "actors/cluster/control/controller_core.hpp"

namespace caucus {

/// A component of every controller. Announces this node's address to its peers,
/// and passes their addresses to the link manager.
class node_addresses : actor_scoped {
public:
  explicit node_addresses(controller_core& core) : core_(core) {}

  /// If any peer is unreachable, tries to send it this node's address.
  void introduce();

  /// Records a new address that a peer has announced.
  void claim_address(node_id node, const std::string& address);

  /// Passes the new cluster map to the link manager.
  void share_map();

  void tick(mono_ms now);

private:
  /// A peer's announced, not yet committed address. Expires at `until`.
  struct claim {
    std::string address;
    mono_ms until = 0;
  };

  task<> introduce_at(std::string address);
  std::string next_address(const std::vector<std::string>& known);
  bool is_up_at(const std::string& address) const;
  void update_link_manager();

  controller_core& core_;
  // When to send the cluster map to the link manager.
  std::optional<mono_ms> link_update_at_;
  std::map<node_id, claim> claims_;
  bool introducing_ = false;
  std::size_t introductions_ = 0; // attempts so far
  std::vector<std::string> addresses_to_try_;
  mono_ms discover_at_ = 0; // when to run discovery again
};

} // namespace caucus
