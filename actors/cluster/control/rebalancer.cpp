// Moves replicas to the nodes that the cluster map assigns them to.
#include "actors/cluster/control/rebalancer.hpp"

#include "actors/messages/type_ids.hpp"
#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/backoff.hpp"
#include "cluster/health/checks.hpp"
#include "cluster/leader_balance.hpp"
#include "cluster/map_rules.hpp"
#include "cluster/membership_step.hpp"
#include "cluster/move_slots.hpp"
#include "cluster/network_health.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <string_view>

namespace caucus {

namespace {

/// Every Raft group is polled at least once in this many ticks.
constexpr std::size_t ticks_per_round = 4;

using step_kind = cluster::step::kind;

/// Returns a value that changes whenever a replica move makes progress: when
/// the membership changes, or a non-voting replica (standby) receives more of
/// the Raft log.
std::uint64_t progress_mark(const replica_status& seen) {
  std::uint64_t mark = 0;
  for (const auto& one : seen.members)
    mark += one.voter ? std::uint64_t{1} << 56
                      : (std::uint64_t{1} << 48) + one.match.value();
  return mark;
}

/// Returns no voters for a follower, whose view of the membership may be stale.
std::vector<node_id> voters_of(const replica_status& seen) {
  std::vector<node_id> voters;
  for (const auto& one : seen.members)
    if (one.voter && seen.leads())
      voters.push_back(node_of(one.id));
  return voters;
}

class rebalancer_state {
public:
  static inline const char* name = "rebalancer";

  rebalancer_state(rebalancer_actor::pointer self, services_ptr services,
                   cluster_map kept, std::uint32_t seed)
    : self_(self), services_(std::move(services)), map_(std::move(kept)),
      rng_(seed), groups_(limits::raft_group_count) {
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      groups_[i].seen.shard = shard_id{i};
  }

  rebalancer_actor::behavior_type make_behavior() {
    self_->delayed_send(self_, limits::rebalancer_tick, caf::tick_atom_v);
    return {
      [this](const cluster_map& map) { take_map(map); },
      [this](const link_changed& change) { on_link(change); },
      [this](const read_replicas&) { return briefs(); },
      [this](const quiesce&) { return on_quiesce(); },
      [this](const node_fitness& fitness) { on_fitness(fitness); },
      [this](caf::tick_atom) { tick(); },
    };
  }

private:
  struct group {
    replica_status seen{};
    mono_ms seen_at = -1;
    bool asked = false;
    bool asks_soon = false;
    /// Nodes with a request in flight, possibly including this node. A node
    /// with a stalled disk may never respond, and must not block rebalancing
    /// steps on other nodes.
    std::multiset<node_id> awaited{};
    mono_ms not_before = 0;
    mono_ms search_at = 0;
    mono_ms reopen_at = 0;
    backoff delay{limits::move_retry_min, limits::move_retry_max};
    /// Replicas just created on other nodes. Valid only for the next membership
    /// change.
    std::map<node_id, replica_id> opened{};
    bool settled = false;
  };
  /// A Raft group and its term at the time of a request, so that `find` can
  /// discard stale responses.
  struct group_term {
    shard_id shard;
    log_term term;
  };
  using promise = caf::typed_response_promise<std::uint32_t>;

  [[nodiscard]] group& at(shard_id shard) { return groups_.at(shard.value()); }

  // -- polling the status of Raft groups --------------------------------------

  /// Adopts a newer cluster map. A Raft group whose placement changed counts as
  /// rebalancing until it is polled again.
  void take_map(const cluster_map& map) {
    if (map.version <= map_.version)
      return;
    for (auto& work : groups_)
      if (!std::ranges::equal(cluster::nodes_of(map, work.seen.shard),
                              cluster::nodes_of(map_, work.seen.shard)))
        work.settled = false;
    map_ = map;
    ask_unsettled();
  }

  /// Whether the cluster map assigns the shard to this node, but the local
  /// replica is not open yet.
  [[nodiscard]] bool awaits_replica(shard_id shard) {
    return at(shard).seen.self == replica_id{}
           && std::ranges::count(cluster::nodes_of(map_, shard),
                                 services_->actors.node)
                > 0;
  }

  void tick() {
    self_->delayed_send(self_, limits::rebalancer_tick, caf::tick_atom_v);
    ++ticks_;
    end_quiesce();
    watch_network();
    const auto all = !may_lead(services_->actors.node);
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      if (i % ticks_per_round == ticks_ % ticks_per_round || all
          || slots_.has(shard_id{i}) || awaits_replica(shard_id{i})
          || (at(shard_id{i}).seen.leads() && !at(shard_id{i}).settled))
        ask_status(shard_id{i});
  }

  /// Asks the replica for the state of its Raft group.
  void ask_status(shard_id shard) {
    if (std::exchange(at(shard).asked, true))
      return;
    self_
      ->request(services_->actors.replicas.at(shard.value()), caf::infinite,
                read_status{shard})
      .then([this](const replica_status& status) { handle_status(status); },
            // Ignore the error, which occurs only while the node shuts down.
            [this, shard](const caf::error&) { at(shard).asked = false; });
  }

  /// Polls this replica's status sooner than usual. Only a few Raft groups may
  /// move at once, and others are waiting for this one to finish.
  void ask_soon(group& work) {
    if (std::exchange(work.asks_soon, true))
      return;
    self_->run_delayed(limits::leadership_transfer_poll,
                       [this, shard = work.seen.shard] {
                         at(shard).asks_soon = false;
                         ask_status(shard);
                       });
  }

  /// Takes the next rebalancing step, based on the replica's status.
  void handle_status(const replica_status& status) {
    auto& work = at(status.shard);
    work.asked = false;
    if (work.seen.term != status.term) {
      work.opened.clear();
      work.not_before = 0;
      work.search_at = 0;
      work.awaited.clear(); // ignore responses from an earlier term
    }
    work.seen = status;
    work.seen_at = mono_now(self_);
    if (!status.leads()) {
      slots_.leave(status.shard);
      work.settled = false;
      end_transfer(status.shard);
    } else if (leaving_.has(status.shard, work.seen_at)) {
      ask_soon(work);
    } else if (work.seen_at < work.not_before) {
      return; // a leadership transfer or a retry backoff is pending
    } else if (const auto to = find_due_successor(work); to != replica_id{}) {
      transfer_leadership({status.shard, status.term}, to,
                          name_of(unfit_.at(services_->actors.node)));
    } else if (may_change_members(work)) {
      advance(work);
    }
  }

  /// Whether the Raft membership may change now. A new leader must first apply
  /// its log, which may contain a newer membership. A slow or nearly full disk
  /// does not block a change, because a new replica may be the only one that
  /// can take over as leader. A completely full disk does, because a failed
  /// write would terminate the node.
  [[nodiscard]] bool may_change_members(const group& work) const {
    return work.seen.serves && !quiesce_since_
           && !work.awaited.contains(services_->actors.node)
           && services_->status.space_level != disk_space_level::exhausted;
  }

  [[nodiscard]] group* find(group_term where) {
    auto& work = at(where.shard);
    return work.seen.leads() && work.seen.term == where.term ? &work : nullptr;
  }

  [[nodiscard]] cluster::raft_group_view view(const group& work) const {
    return {work.seen.self, work.seen.members, work.seen.last,
            work.seen.commit};
  }

  [[nodiscard]] cluster::step_facts facts(const group& work) const {
    return {map_, cluster::nodes_of(map_, work.seen.shard),
            [this](node_id node) { return services_->actors.reaches(node); },
            work.opened, [this](node_id node) { return may_lead(node); }};
  }

  [[nodiscard]] std::vector<replica_brief> briefs() const {
    std::vector<replica_brief> found;
    for (const auto& work : groups_)
      if (work.seen.self != replica_id{})
        found.push_back({work.seen.shard, work.seen.self, work.seen.leads(),
                         work.settled, work.seen.commit, work.seen.applied,
                         voters_of(work.seen)});
    return found;
  }

  // -- leader balancing -------------------------------------------------------

  /// Transfers leadership to the preferred leader in the cluster map. Returns
  /// false if no transfer is due.
  bool balance(const group& work, const cluster::step_facts& known) {
    const auto preferred = known.wanted.front();
    if (preferred == services_->actors.node || !known.reachable(preferred)
        || !may_lead(preferred)
        || !balance_.may_transfer(work.seen.shard, preferred, map_.version,
                                  mono_now(self_)))
      return false;
    if (const auto to = cluster::successor(view(work), known);
        to != replica_id{} && node_of(to) == preferred)
      transfer_if_applied({work.seen.shard, work.seen.term}, to,
                          "another node is the preferred leader");
    return true;
  }

  // -- node shutdown ----------------------------------------------------------

  caf::result<std::uint32_t> on_quiesce() {
    // Mark this node as unfit to lead, or the new leaders would transfer
    // leadership straight back.
    on_fitness({services_->actors.node, lead_obstacle::stopping});
    if (!quiesce_since_)
      quiesce_since_ = mono_now(self_);
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      ask_status(shard_id{i});
    quiescing_.push_back(self_->make_response_promise<std::uint32_t>());
    return quiescing_.back();
  }

  /// Returns the reachable remote voter with the longest Raft log, or 0.
  [[nodiscard]] replica_id find_best_voter(const group& work) const {
    cluster::raft_group_member best;
    for (const auto& one : work.seen.members)
      if (one.voter && one.id != work.seen.self
          && services_->actors.reaches(node_of(one.id))
          && one.match >= best.match)
        best = one;
    return best.id;
  }

  /// Returns the replica to transfer leadership to if this node should not
  /// lead, for example because of a slow disk. Returns 0 if it may lead or
  /// there is no candidate. Prefers the successor in the cluster map. Any other
  /// voter would transfer leadership straight back, so it is chosen only during
  /// shutdown.
  [[nodiscard]] replica_id find_due_successor(const group& work) const {
    if (may_lead(services_->actors.node))
      return {};
    const auto to = cluster::successor(view(work), facts(work));
    return to == replica_id{} && quiesce_since_ ? find_best_voter(work) : to;
  }

  void end_quiesce() {
    if (quiescing_.empty())
      return;
    std::uint32_t led = 0;
    bool more = false;
    for (const auto& work : groups_) {
      if (work.seen_at < *quiesce_since_)
        more = true; // not polled since the shutdown began
      if (!work.seen.leads())
        continue;
      ++led;
      more = more || find_best_voter(work) != replica_id{};
    }
    if (more && mono_now(self_) - *quiesce_since_ < in_ms(limits::quiesce_time))
      return;
    for (auto& waiting : std::exchange(quiescing_, {}))
      waiting.deliver(led);
  }

  // -- moving leadership away from unsuitable nodes ---------------------------

  void watch_network() {
    auto& status = services_->status;
    const bool could_lead = network_.may_lead();
    network_.look(status.link_latencies.get(), mono_now(self_));
    status.round_trip_us = network_.round_trip_us();
    status.has_mostly_lossy_links = network_.has_mostly_lossy_links();
    if (network_.is_lossy())
      status.problems.set("network", make_problem("network_lossy"));
    else if (network_.is_slow())
      status.problems.set("network", make_problem("network_slow"));
    else if (network_.has_lossy_link())
      status.problems.set("network", make_problem("link_lossy"));
    else if (network_.has_slow_link())
      status.problems.set("network", make_problem("link_slow"));
    else
      status.problems.clear("network");
    if (network_.may_lead() == could_lead)
      return;
    if (!could_lead)
      services_->events.add(log_level::info, "network_well", {},
                            "the network has recovered");
    else
      services_->events.add(
        log_level::warning, "network_slow", {},
        "this node's network is much slower than that of other nodes, or loses "
        "packets: "
        "leadership moves to them until the network recovers");
    on_fitness({services_->actors.node, reported_obstacle_});
  }

  void on_fitness(node_fitness fitness) {
    if (fitness.node == services_->actors.node) {
      if (quiesce_since_)
        return;
      reported_obstacle_ = fitness.obstacle;
      if (fitness.obstacle == lead_obstacle::none && !network_.may_lead())
        fitness.obstacle = lead_obstacle::slow_network;
    }
    services_->status.low_disks.put(fitness.node, fitness.obstacle
                                                    == lead_obstacle::low_disk);
    if (fitness.obstacle == lead_obstacle::none)
      unfit_.erase(fitness.node);
    else
      unfit_[fitness.node] = fitness.obstacle;
    services_->status.obstacles.set(unfit_);
    if (fitness.node != services_->actors.node)
      return;
    services_->actors.links.each(
      [this, &fitness](node_id, const link_actor& link) {
        send_fitness(link, fitness.obstacle);
      });
    if (!may_lead(services_->actors.node))
      for (const auto& work : groups_)
        if (work.seen.leads())
          ask_status(work.seen.shard); // do not wait for the next tick
  }

  /// Forgets that a peer is unfit to lead when its cluster link goes down. The
  /// peer resends its status on reconnecting.
  void on_link(const link_changed& change) {
    balance_.link_changed(change.peer, change.up, mono_now(self_));
    if (!change.up) {
      unfit_.erase(change.peer);
      services_->status.obstacles.set(unfit_);
      services_->status.low_disks.put(change.peer, false);
    }
    const auto link = services_->actors.links.find(change.peer);
    if (const auto i = unfit_.find(services_->actors.node);
        link && i != unfit_.end())
      send_fitness(link, i->second);
  }

  void send_fitness(const link_actor& link, lead_obstacle obstacle) {
    self_->send(link, node_fitness{services_->actors.node, obstacle});
  }

  [[nodiscard]] bool may_lead(node_id node) const {
    return !unfit_.contains(node);
  }

  // -- rebalancing steps ------------------------------------------------------

  void advance(group& work) {
    const auto known = facts(work);
    if (known.wanted.empty())
      return; // no placement yet
    const auto step = cluster::next_step(view(work), known);
    work.settled = step.action == step_kind::settled;
    const auto shard = work.seen.shard;
    const group_term here{shard, work.seen.term};
    const auto may_move = [&] {
      return work.seen.last.value() <= limits::small_move_entries_max
             || slots_.enter(shard, progress_mark(work.seen), mono_now(self_));
    };
    switch (step.action) {
      case step_kind::settled:
        if (slots_.leave(shard))
          ask_unsettled();
        work.opened.clear();
        work.settled = !balance(work, known);
        search_orphans(work);
        break;
      case step_kind::blocked: slots_.leave(shard); break;
      case step_kind::catching_up:
        if (!work.awaited.contains(step.node) && may_move())
          await_standby(work, step.node);
        break;
      case step_kind::open:
        if (!work.awaited.contains(step.node) && may_move())
          open_on_node(here, step.node);
        break;
      case step_kind::change:
        if (step.members.size() >= work.seen.members.size() && !may_move())
          break;
        change_group(here, step.members);
        work.opened.clear();
        break;
      case step_kind::transfer:
        transfer_if_applied(
          here, step.to,
          "the shard placement has changed, or this node is draining");
        break;
    }
  }

  /// Waits for a new non-voting replica (standby) to catch up. An earlier
  /// leader may have deleted it as an orphan, so open_replica is repeated
  /// periodically to get the current replica id.
  void await_standby(group& work, node_id node) {
    if (mono_now(self_) < work.reopen_at)
      ask_soon(work);
    else
      open_on_node({work.seen.shard, work.seen.term}, node);
  }

  /// Polls the Raft groups that are waiting to move, in case one can start now.
  void ask_unsettled() {
    for (const auto& work : groups_)
      if (work.seen.leads() && !work.settled)
        ask_status(work.seen.shard);
  }

  void open_on_node(group_term where, node_id node) {
    auto& work = at(where.shard);
    const auto link = services_->actors.links.find(node);
    if (link == nullptr)
      return step_failed(where, node);
    work.reopen_at = mono_now(self_) + in_ms(limits::orphan_interval);
    work.awaited.insert(node);
    self_->request(link, caf::infinite, open_replica{where.shard})
      .then(
        [this, where, node](replica_id made) {
          if (auto* led = find(where); led != nullptr && made != replica_id{})
            led->opened[node] = made;
          step_done(where, node);
        },
        [this, where, node](const caf::error&) { step_failed(where, node); });
  }

  void change_group(group_term where,
                    const std::vector<cluster::raft_group_member>& members) {
    auto& work = at(where.shard);
    change_members request{where.shard, {}};
    for (const auto& one : members)
      request.members.push_back({one.id, one.voter});
    if (members.size() < work.seen.members.size())
      // A replica is being removed from the Raft group. Look for its leftover
      // data soon, to delete it.
      work.search_at = 0;
    const auto node = services_->actors.node;
    work.awaited.insert(node);
    self_
      ->request(services_->actors.replicas.at(where.shard.value()),
                caf::infinite, std::move(request))
      .then(
        [this, where, node] { step_done(where, node); },
        [this, where, node](const caf::error&) { step_failed(where, node); });
  }

  /// Starts a leadership transfer that is not urgent, unless the target still
  /// has to apply many entries. A leader serves only after it has applied its
  /// log, so the shard would be unavailable until then. The next poll retries.
  void transfer_if_applied(group_term where, replica_id to,
                           std::string_view why) {
    const auto node = node_of(to);
    const auto link = services_->actors.links.find(node);
    if (link == nullptr || at(where.shard).awaited.contains(node))
      return;
    at(where.shard).awaited.insert(node);
    self_->request(link, caf::infinite, read_status{where.shard})
      .then(
        [=, this, version = map_.version](const replica_status& target) {
          auto* work = find(where);
          if (work == nullptr)
            return;
          work->awaited.extract(node);
          const auto backlog = target.commit.value() - target.applied.value();
          if (backlog <= limits::raft_promotion_lag_max
              && version == map_.version && may_lead(node)
              && may_change_members(*work)
              && !leaving_.has(where.shard, mono_now(self_)))
            transfer_leadership(where, to, why);
        },
        [this, where, node](const caf::error&) { step_failed(where, node); });
  }

  /// Starts a leadership transfer. If too many are in flight, does nothing, and
  /// the next poll retries.
  void transfer_leadership(group_term where, replica_id to,
                           std::string_view why) {
    if (!leaving_.enter(where.shard, mono_now(self_)))
      return;
    const auto node = services_->actors.node;
    at(where.shard).awaited.insert(node);
    services_->events.add(log_level::info, "hand_over",
                          {"shard", where.shard.value()}, why);
    self_
      ->request(services_->actors.replicas.at(where.shard.value()),
                caf::infinite, transfer_leader{where.shard, to})
      .then(
        [this, where, node, version = map_.version] {
          balance_.note_transfer(where.shard, version, mono_now(self_));
          step_done(where, node);
          if (auto* here = find(where))
            here->not_before
              = mono_now(self_) + in_ms(limits::leadership_transfer_timeout);
        },
        [this, where, node](const caf::error&) {
          leaving_.leave(where.shard);
          step_failed(where, node);
        });
  }

  /// Frees a finished leadership transfer's slot, so that another can start.
  void end_transfer(shard_id shard) {
    if (!leaving_.leave(shard))
      return;
    const auto now = mono_now(self_);
    for (const auto& work : groups_)
      if (work.seen.leads() && !leaving_.has(work.seen.shard, now))
        ask_status(work.seen.shard);
  }

  void step_done(group_term where, node_id node) {
    auto* work = find(where);
    if (work == nullptr)
      return;
    work->awaited.extract(node); // unlike `erase`, removes only one
    work->delay.reset();
    ask_status(where.shard);
  }

  void step_failed(group_term where, node_id node) {
    auto* work = find(where);
    if (work == nullptr)
      return;
    work->awaited.extract(node); // unlike `erase`, removes only one
    work->not_before = mono_now(self_) + work->delay.next(rng_).count();
    services_->events.add(log_level::info, "move_delayed",
                          {"shard", where.shard.value()},
                          "a rebalancing step failed and will be retried");
  }

  // -- orphaned replicas ------------------------------------------------------

  [[nodiscard]] bool may_keep_replica(const group& work, node_id node) const {
    const auto wanted = cluster::nodes_of(map_, work.seen.shard);
    const auto is_there
      = [node](const auto& one) { return node_of(one.id) == node; };
    return node == services_->actors.node
           || std::ranges::count(wanted, node) > 0
           || std::ranges::any_of(work.seen.members, is_there);
  }

  void search_orphans(group& work) {
    const auto now = mono_now(self_);
    if (now < work.search_at)
      return;
    work.search_at = now + in_ms(limits::orphan_interval);
    const group_term where{work.seen.shard, work.seen.term};
    for (const auto& row : map_.nodes) {
      const auto node = row.node;
      const auto link = services_->actors.links.find(node);
      if (link == nullptr || may_keep_replica(work, node)
          || work.awaited.contains(node))
        continue;
      work.awaited.insert(node);
      self_->request(link, caf::infinite, read_status{where.shard})
        .then(
          [this, where, node](const replica_status& there) {
            step_done(where, node);
            if (there.self != replica_id{})
              close_on_node(where, node, there.self);
          },
          [this, where, node](const caf::error&) { step_failed(where, node); });
    }
  }

  void close_on_node(group_term where, node_id node, replica_id found) {
    auto* work = find(where);
    const auto link = services_->actors.links.find(node);
    if (work == nullptr || link == nullptr || may_keep_replica(*work, node))
      return;
    // Check again after an election timeout: the replica rejects deletion until
    // it notices that the leader's heartbeats have stopped.
    work->search_at = mono_now(self_) + in_ms(limits::raft_election);
    work->awaited.insert(node);
    self_
      ->request(link, caf::infinite,
                close_replica{where.shard, found, where.term})
      .then(
        [this, where, node] { step_done(where, node); },
        [this, where, node](const caf::error&) { step_failed(where, node); });
  }

  rebalancer_actor::pointer self_;
  services_ptr services_;
  cluster_map map_;
  std::minstd_rand rng_;
  std::vector<group> groups_; // by shard
  cluster::move_slots slots_;
  cluster::leader_balance balance_;
  cluster::leadership_transfer_slots leaving_;
  /// Nodes that are unfit to lead, with the reason. May include this node.
  lead_obstacles unfit_;
  /// This node's obstacle apart from its network, which ranks below all others.
  lead_obstacle reported_obstacle_ = lead_obstacle::none;
  cluster::network_health network_;
  std::size_t ticks_ = 0;
  std::optional<mono_ms> quiesce_since_;
  std::vector<promise> quiescing_;
};

} // namespace

rebalancer_actor spawn_rebalancer(caf::actor_system& system,
                                  services_ptr services, cluster_map kept,
                                  std::uint32_t seed) {
  return system.spawn<rebalancer_actor::stateful_impl<rebalancer_state>>(
    std::move(services), std::move(kept), seed);
}

} // namespace caucus
