// Immediately erases deleted data from the disks of all nodes (a purge), at an
// operator's request.
#include "actors/maintenance/jobs/purge_coordinator.hpp"

#include "actors/maintenance/jobs/purge_call.hpp"
#include "actors/maintenance/jobs/removal_wait.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/services/messaging.hpp"

#include <list>

namespace caucus {

namespace {

class purge_coordinator_state {
public:
  static inline const char* name = "purge_coordinator";

  purge_coordinator_state(purge_coordinator_actor::pointer self,
                          services_ptr services)
    : self_(self), services_(std::move(services)) {}

  purge_coordinator_actor::behavior_type make_behavior() {
    return {[this](const purge_now&) { return accept(); },
            [this](caf::tick_atom) { tick(); }};
  }

private:
  struct waiting_call {
    std::vector<node_id> nodes;
    removal_wait removals;
    caf::typed_response_promise<purge_report> caller;
    std::optional<purge_call> progress{}; // empty until account deletions end
    /// The number of in-flight requests for this purge. This struct is advanced
    /// or erased only at 0, so response handlers can safely refer to it.
    std::size_t open_requests = 0;
  };

  caf::result<purge_report> accept() {
    if (calls_.size() >= limits::purge_calls_max)
      return caf::make_error(errc::unavailable,
                             std::string{"too many purges are queued"});
    // Always include this node: a new single node is not in the cluster's node
    // list yet.
    std::vector nodes{services_->actors.node};
    if (const auto map = services_->settings.map.get())
      for (const auto& row : map->nodes)
        if (row.state != node_state::removed
            && row.node != services_->actors.node)
          nodes.push_back(row.node);
    auto caller = self_->make_response_promise<purge_report>();
    calls_.push_back({nodes, removal_wait{mono_now(self_)}, caller});
    timer_.arm(self_, mono_now(self_));
    return caller;
  }

  void tick() {
    const auto now = mono_now(self_);
    timer_.ticked(now);
    for (auto call = calls_.begin(); call != calls_.end();)
      call = call->open_requests == 0 && advance(*call, now)
               ? calls_.erase(call)
               : std::next(call);
    if (!calls_.empty())
      timer_.arm(self_, now + in_ms(limits::purge_poll));
  }

  /// Advances a purge. Returns true once its result was sent to the operator.
  bool advance(waiting_call& call, mono_ms now) {
    if (call.removals.begin_round(now)) {
      ask_nodes(call.nodes, call);
      return false;
    }
    if (!call.progress)
      call.progress.emplace(call.nodes, now);
    if (auto report = call.progress->report(now)) {
      call.removals.amend(*report);
      call.caller.deliver(std::move(*report));
      return true;
    }
    const auto shards = call.progress->shards_to_start(now);
    for (const auto shard : shards)
      start_in(shard, call);
    if (shards.empty())
      ask_nodes(call.progress->nodes_to_ask(), call);
    return false;
  }

  void ask_nodes(const std::vector<node_id>& nodes, waiting_call& call) {
    for (const auto node : nodes)
      if (node == services_->actors.node)
        ask_node(services_->actors.maintenance, node, call);
      else if (const auto link = services_->actors.links.find(node))
        ask_node(link, node, call);
      else if (call.progress)
        call.progress->unreachable(node);
  }

  void start_in(shard_id shard, waiting_call& call) {
    ++call.open_requests;
    self_
      ->request(services_->actors.router,
                caf::timespan{limits::command_timeout},
                make_proposal(shard, start_purge{services_->now()}))
      .then(
        [&call, shard](const apply_result& result) {
          --call.open_requests;
          if (result.error == errc::none)
            call.progress->started(shard, result.as<purge_result>()->index);
        },
        // Errors are ignored, because the next timer tick retries.
        [&call](const caf::error&) { --call.open_requests; });
  }

  template <class Handle>
  void ask_node(const Handle& whom, node_id node, waiting_call& call) {
    ++call.open_requests;
    self_->request(whom, caf::timespan{limits::command_timeout}, read_jobs{})
      .then(
        [&call, node, asked_at = mono_now(self_)](const node_jobs& response) {
          --call.open_requests;
          if (call.progress)
            call.progress->heard(node, response, asked_at);
          else
            call.removals.heard(node, response);
        },
        // Errors are ignored: the next timer tick polls the node again, or
        // finds that it is unreachable.
        [&call](const caf::error&) { --call.open_requests; });
  }

  purge_coordinator_actor::pointer self_;
  services_ptr services_;
  tick_timer timer_;
  std::list<waiting_call> calls_;
};

} // namespace

purge_coordinator_actor spawn_purge_coordinator(caf::actor_system& system,
                                                services_ptr services) {
  return system
    .spawn<purge_coordinator_actor::stateful_impl<purge_coordinator_state>>(
      std::move(services));
}

} // namespace caucus
