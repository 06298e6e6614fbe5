// Maintains a cluster link to each peer.
#include "actors/cluster/link/link_manager.hpp"

#include "actors/cluster/link/link.hpp"
#include "actors/messages/type_ids.hpp"

#include <map>
#include <set>
#include <utility>

namespace caucus {

namespace {

class link_manager_state {
public:
  static inline const char* name = "link_keeper";

  link_manager_state(link_manager_actor::pointer self, link_manager_deps deps)
    : self_(self), deps_(std::move(deps)) {
    self_->set_down_handler(
      [this](const caf::down_msg& down) { on_down(down); });
  }

  ~link_manager_state() {
    for (auto& [node, child] : links_)
      end_link(child);
  }

  link_manager_actor::behavior_type make_behavior() {
    return {
      [this](const cluster_map& map) { on_map(map); },
      [this](const link_hello& hello, const link_peer_actor& peer) {
        return on_hello(hello, peer);
      },
      [this](const read_links_status&) { return status(); },
      [this](const link_report& report) { on_report(report); },
    };
  }

private:
  struct child {
    node_row row;
    link_core_actor link;
    link_report last;
  };

  void on_map(const cluster_map& map) {
    if (map.cluster != deps_.cluster || map.version < version_)
      return;
    version_ = map.version;
    std::set<node_id> wanted;
    for (const auto& row : map.nodes) {
      if (row.state == node_state::removed)
        removed_.insert(row.node);
      else if (row.node != deps_.self)
        wanted.insert(row.node);
    }
    if (removed_.contains(deps_.self))
      wanted.clear(); // all peers reject a removed node
    std::erase_if(links_, [&](auto& one) {
      const auto unwanted = !wanted.contains(one.first);
      if (unwanted)
        end_link(one.second);
      return unwanted;
    });
    for (const auto& row : map.nodes)
      if (wanted.contains(row.node))
        keep_link(row);
  }

  void keep_link(const node_row& row) {
    auto [i, fresh] = links_.try_emplace(row.node);
    auto& child = i->second;
    const auto moved = !fresh && child.row != row;
    child.row = row;
    child.last.peer = row.node;
    if (fresh)
      start_link(child);
    else if (moved)
      self_->send(child.link, row);
  }

  void start_link(child& peer) {
    const bool dials = deps_.self > peer.row.node;
    peer.link
      = spawn_link(self_,
                   link_deps{deps_.cluster, deps_.boot, deps_.services,
                             link_manager_actor{self_},
                             dials ? deps_.new_dialer() : dialer_actor{}},
                   peer.row);
    self_->monitor(peer.link);
  }

  void end_link(const child& peer) {
    self_->demonitor(peer.link);
    self_->send_exit(peer.link, caf::exit_reason::user_shutdown);
  }

  void on_down(const caf::down_msg& down) {
    for (auto& [node, child] : links_)
      if (down.source == child.link)
        start_link(child);
  }

  void on_report(const link_report& report) {
    const auto i = links_.find(report.peer);
    if (i == links_.end())
      return;
    i->second.last = report;
    if (deps_.on_report)
      deps_.on_report(report);
    if (report.removed && deps_.on_removed)
      deps_.on_removed();
  }

  /// Returns a non-retryable error if the handshake is invalid.
  caf::error problem_of(const link_hello& hello) const {
    const auto no = [](std::string text, errc code = errc::forbidden) {
      return caf::make_error(code, std::move(text));
    };
    if (hello.cluster != deps_.cluster)
      return no("the peer belongs to another cluster");
    if (removed_.contains(hello.from))
      return no("node " + std::to_string(hello.from.value()) + " was removed",
                errc::node_removed);
    if (const auto i = links_.find(hello.from);
        i != links_.end() && hello.since_ms != 0
        && hello.since_ms < i->second.row.since_ms)
      return no("a newer node has taken over this node id", errc::node_removed);
    if (hello.to != deps_.self)
      return no("this address belongs to node "
                + std::to_string(deps_.self.value()));
    if (hello.from == deps_.self)
      return no("the peer has the same node id");
    return {};
  }

  caf::result<link_welcome, link_peer_actor>
  on_hello(const link_hello& hello, const link_peer_actor& peer) {
    if (auto problem = problem_of(hello))
      return problem;
    const auto i = links_.find(hello.from);
    if (i == links_.end())
      return caf::make_error(errc::unavailable,
                             "node " + std::to_string(hello.from.value())
                               + " is not in the cluster map yet");
    return self_->delegate(i->second.link, hello, peer);
  }

  std::vector<link_report> status() const {
    std::vector<link_report> result;
    for (const auto& [node, child] : links_)
      result.push_back(child.last);
    return result;
  }

  link_manager_actor::pointer self_;
  link_manager_deps deps_;
  std::uint64_t version_ = 0;
  std::map<node_id, child> links_;
  std::set<node_id> removed_;
};

class gate_state {
public:
  static inline const char* name = "gate";

  gate_state(gate_actor::pointer self, std::function<gate_parts()> find_parts)
    : self_(self), find_parts_(std::move(find_parts)) {}

  gate_actor::behavior_type make_behavior() {
    return {
      [this](const link_hello& hello, const link_peer_actor& peer)
        -> caf::result<link_welcome, link_peer_actor> {
        if (const auto link_manager = find_parts_().link_manager)
          return self_->delegate(link_manager, hello, peer);
        return reject(errc::unavailable, "the peer is still starting");
      },
      [this](
        const cluster::greeting& visitor) -> caf::result<cluster::greeting> {
        if (auto own = find_parts_().greet(visitor))
          return std::move(*own);
        return reject(errc::forbidden,
                      "the peer has a different --cluster-name");
      },
      [this](const join_request& request) -> caf::result<join_response> {
        const auto parts = find_parts_();
        if (!parts.join)
          return reject(errc::unavailable, "the peer is still starting");
        if (request.cluster != parts.member_of)
          return reject(errc::forbidden, "the peer belongs to another cluster");
        return self_->delegate(parts.join, request);
      },
    };
  }

private:
  static caf::error reject(errc code, std::string text) {
    return caf::make_error(code, std::move(text));
  }

  gate_actor::pointer self_;
  std::function<gate_parts()> find_parts_;
};

} // namespace

link_manager_actor spawn_link_manager(caf::actor_system& system,
                                      link_manager_deps deps) {
  return system.spawn<link_manager_actor::stateful_impl<link_manager_state>>(
    std::move(deps));
}

gate_actor spawn_gate(caf::actor_system& system,
                      std::function<gate_parts()> find_parts) {
  return system.spawn<gate_actor::stateful_impl<gate_state>>(
    std::move(find_parts));
}

} // namespace caucus
