// Tells the other nodes that corruption terminates this node, or keeps it from
// starting. Otherwise `caucus admin status` would show it only as down.
#pragma once

#include "actors/services/services.hpp"
#include "apps/caucusd/config/config.hpp"
#include "cluster/bootstrap/greeting.hpp"

namespace caucus::node {

/// While it exists, a fatal error calls `send`. A process has at most one.
class damage_notice {
public:
  explicit damage_notice(const config& options);
  ~damage_notice();
  damage_notice(const damage_notice&) = delete;
  damage_notice& operator=(const damage_notice&) = delete;

  /// Without the node's cluster map, `send` finds the peers by discovery, and
  /// they recognise this node by its address. Call before the node starts.
  void use_map_of(services_ptr services) { services_ = std::move(services); }

  /// Does nothing unless the database is marked as corrupt. Needs neither the
  /// database nor the node's actors. Blocks until the peers have responded or
  /// timed out.
  void send() const;

private:
  const config& options_;
  services_ptr services_;
};

/// Records the notice in a peer's greeting, if it has one.
void take_damage_notice(node_services& services,
                        const cluster::greeting& visitor);

} // namespace caucus::node
