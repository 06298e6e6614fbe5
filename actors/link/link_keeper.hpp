// Keeps a link to each other node, and has the gate through which other nodes
// connect.
#pragma once

#include "actors/services.hpp"
#include "actors/type_ids.hpp"

#include <caf/all.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <utility>

namespace caucus {

struct link_keeper_deps {
  node_id self;
  cluster_id cluster;
  boot_id boot;
  services_ptr world;
  /// Starts a dialer for one link, which ends it.
  std::function<dialer_actor()> new_dialer;
  /// Called on every change of a link, for the log. Any thread.
  std::function<void(const link_report&)> on_report;
  /// Called when a peer says that this node was removed from the cluster: the
  /// node must stop. Any thread.
  std::function<void()> on_removed;
};

/// Has a link to each other node of the newest cluster map, and ends the links
/// to nodes that are no longer in it. Restarts a link that has crashed.
///
/// Lives as long as the node. Runs in the actor pool.
class link_keeper_state {
public:
  static inline const char* name = "link_keeper";

  link_keeper_state(link_keeper_actor::pointer self, link_keeper_deps deps);
  /// Ends all links.
  ~link_keeper_state();
  link_keeper_actor::behavior_type make_behavior();

private:
  struct child {
    node_row row;
    link_core_actor link;
    link_report last;
  };

  void on_map(const cluster_map& map);
  void keep_link(const node_row& row);
  void start_link(child& peer);
  void end_link(const child& peer);
  void on_down(const caf::down_msg& down);
  void on_report(const link_report& report);
  caf::result<link_welcome, link_peer_actor>
  on_hello(const link_hello& hello, const link_peer_actor& peer);
  /// Why a hello is refused for good. Empty if it is valid.
  [[nodiscard]] caf::error problem_of(const link_hello& hello) const;
  [[nodiscard]] std::vector<link_report> status() const;

  link_keeper_actor::pointer self_;
  link_keeper_deps deps_;
  std::uint64_t version_ = 0;
  std::map<node_id, child> links_;
  std::set<node_id> removed_;
};

using link_keeper_impl = link_keeper_actor::stateful_impl<link_keeper_state>;

/// The only actor that a node can reach before it has a link to this one.
class gate_state {
public:
  static inline const char* name = "gate";

  gate_state(gate_actor::pointer self, link_keeper_actor keeper,
             join_actor join)
    : self_(self), keeper_(std::move(keeper)), join_(std::move(join)) {}

  gate_actor::behavior_type make_behavior() {
    return {
      [this](const link_hello& hello, const link_peer_actor& peer) {
        return self_->delegate(keeper_, hello, peer);
      },
      [this](const join_request& request) {
        return self_->delegate(join_, request);
      },
    };
  }

private:
  gate_actor::pointer self_;
  link_keeper_actor keeper_;
  join_actor join_;
};

using gate_impl = gate_actor::stateful_impl<gate_state>;

} // namespace caucus
