// Plans which nodes host each Raft group's replicas, and which node leads it.
#include "cluster/placement_planner.hpp"

#include "cluster/map_rules.hpp"
#include "model/limits.hpp"

#include <algorithm>
#include <compare>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <tuple>

namespace caucus::cluster {

namespace {

using nodes = std::vector<node_id>;

bool has(const nodes& row, node_id node) {
  return std::ranges::count(row, node) > 0;
}

nodes all_but(nodes row, node_id node) {
  std::erase(row, node);
  return row;
}

/// The working state of one `plan_placement` call.
class planner {
public:
  planner(const cluster_map& now, const plan_facts& facts)
    : now_(now), facts_(facts), active_(active_nodes(now)) {
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
      const auto row = nodes_of(now, shard_id{i});
      rows_.emplace_back(row.begin(), row.end());
    }
    for (auto node : active_) {
      load_[node] = placed_on(now, node);
      if (!is_overdue(node) && is_reachable(node))
        present_.push_back(node);
    }
  }

  std::vector<placement_row> plan() {
    if (active_.empty())
      return {}; // no node can take a replica
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      clear_out(rows_[i]);
      fill(rows_[i], wanted(i));
      trim(rows_[i], wanted(i));
    }
    heal();
    if (may_rebalance()) {
      for (auto& row : rows_)
        spread_over_zones(row);
      spread_replicas();
    }
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      choose_leader(shard_id{i});
    spread_leaders(shard_rows(), present_);
    return changes();
  }

private:
  [[nodiscard]] std::size_t wanted(std::size_t group) const {
    auto max = limits::replicas_wanted;
    if (group == control_shard.value())
      max = has_room_for_large_control() ? limits::control_replicas_large
                                         : limits::control_replicas;
    return std::min(max, active_.size());
  }

  /// Whether the control group (the Raft group for cluster metadata) can have
  /// five replicas. With three or more zones, no zone may hold a quorum of the
  /// five, or the group would be less fault-tolerant than with three replicas.
  [[nodiscard]] bool has_room_for_large_control() const {
    nodes counted;
    std::size_t zones = 0;
    std::size_t seats = 0;
    for (auto node : active_) {
      if (is_overdue(node))
        continue;
      const auto mates = count_in_same_zone(now_, node, counted);
      zones += mates == 0 ? 1 : 0;
      seats += mates < limits::control_replicas_large / 2 ? 1 : 0;
      counted.push_back(node);
    }
    return (zones < limits::control_replicas ? counted.size() : seats)
           >= limits::control_nodes_large;
  }

  [[nodiscard]] bool is_reachable(node_id node) const {
    return facts_.reachable.contains(node);
  }

  [[nodiscard]] bool is_overdue(node_id node) const {
    return facts_.overdue.contains(node);
  }

  [[nodiscard]] bool can_take_copy(node_id node) const {
    return has(present_, node) && !facts_.low_disks.contains(node);
  }

  /// Rebalancing requires every active node to be reachable or fully replaced.
  [[nodiscard]] bool may_rebalance() const {
    return std::ranges::all_of(active_, [this](node_id node) {
      return has(present_, node) || (is_overdue(node) && load_.at(node) == 0);
    });
  }

  [[nodiscard]] bool active(node_id node) const {
    return std::binary_search(active_.begin(), active_.end(), node);
  }

  [[nodiscard]] std::size_t active_in(const nodes& row) const {
    return static_cast<std::size_t>(std::ranges::count_if(
      row, [this](node_id node) { return active(node); }));
  }

  /// Drops removed nodes from `row`, a Raft group's node list. Also drops
  /// draining nodes that have no clients left or have been down too long.
  void clear_out(nodes& row) const {
    std::erase_if(row, [this](node_id node) {
      const auto* found = find_node(now_, node);
      if (found == nullptr || found->state == node_state::removed)
        return true;
      return found->state == node_state::draining
             && (facts_.emptied.contains(node) || is_overdue(node));
    });
  }

  /// Adds nodes to `row`, a Raft group's node list, until it has `want`
  /// replicas. Draining nodes count as replicas, unless the list has no active
  /// node that could lead.
  void fill(nodes& row, std::size_t want) {
    const auto have = active_in(row) == 0 ? 0 : row.size();
    for (auto missing = want - std::min(want, have); missing > 0; --missing) {
      const auto next = find_target(row);
      if (!next)
        return;
      row.insert(std::find_if(row.begin(), row.end(),
                              [this](node_id node) { return !active(node); }),
                 *next);
      ++load_[*next];
    }
  }

  void trim(nodes& row, std::size_t want) {
    while (active_in(row) > want) {
      const auto worst = find_worst(row);
      --load_[worst];
      std::erase(row, worst);
    }
  }

  /// Picks the active node to drop from `row`, a Raft group's node list. The
  /// list must contain an active node.
  [[nodiscard]] node_id find_worst(const nodes& row) const {
    std::optional<node_id> worst;
    const auto rank = [&](node_id node) {
      return std::tuple{!is_reachable(node), is_overdue(node),
                        count_in_same_zone(now_, node, row), load_.at(node)};
    };
    for (auto node : row) // ties go to the last node, to keep the leader
      if (active(node) && (!worst || rank(node) >= rank(*worst)))
        worst = node;
    return worst.value();
  }

  /// Picks the best active node to add to `row`, a Raft group's node list.
  [[nodiscard]] std::optional<node_id> find_target(const nodes& row) const {
    std::optional<node_id> best;
    const auto rank = [&](node_id node) {
      return std::tuple{!can_take_copy(node), is_overdue(node),
                        count_in_same_zone(now_, node, row), load_.at(node)};
    };
    for (auto node : active_)
      if (!has(row, node) && (!best || rank(node) < rank(*best)))
        best = node;
    return best;
  }

  void move(nodes& row, node_id from, node_id to) {
    std::ranges::replace(row, from, to);
    --load_[from];
    ++load_[to];
  }

  // -- self-healing -----------------------------------------------------------

  /// Whether the Raft group is being copied to an assigned node that is not a
  /// voter yet. A node that cannot accept a replica is ignored, so that it does
  /// not block the repair of other groups.
  [[nodiscard]] bool is_copying(shard_id group) const {
    return std::ranges::any_of(rows_.at(group.value()), [&](node_id node) {
      return can_take_copy(node) && !has(facts_.led.at(group).voters, node);
    });
  }

  void heal() {
    std::set<shard_id> copying;
    for (const auto& entry : facts_.led)
      if (is_copying(entry.first))
        copying.insert(entry.first);
    // Iterate backwards to repair the control group first. It stores the
    // replica placement, so all self-healing depends on it.
    for (auto i = facts_.led.rbegin(); i != facts_.led.rend(); ++i)
      if (copying.size() < limits::heals_at_a_time
          && (replace_full_target(rows_.at(i->first.value()), i->second.voters)
              || replace_overdue(rows_.at(i->first.value()))))
        copying.insert(i->first);
  }

  /// Reassigns a new replica whose node ran out of disk space before it became
  /// a voter. Returns whether it did. A move that only balances the load keeps
  /// waiting: aborting it frees space, so the move would start again and again.
  bool replace_full_target(nodes& row, const nodes& voters) {
    const auto staying = std::ranges::count_if(
      voters, [this](node_id node) { return has(present_, node); });
    const auto full = std::ranges::find_if(row, [&](node_id node) {
      return active(node) && facts_.low_disks.contains(node)
             && !has(voters, node);
    });
    return staying < std::ssize(row) && full != row.end()
           && move_away(row, *full);
  }

  /// Replaces at most one dead node in `row`, a Raft group's node list. Returns
  /// whether it did.
  bool replace_overdue(nodes& row) {
    const auto lost = find_worst(row);
    return !is_reachable(lost) && is_overdue(lost) && move_away(row, lost);
  }

  /// Returns false if no other node can take the replica of `from`.
  bool move_away(nodes& row, node_id from) {
    const auto to = find_target(all_but(row, from));
    if (!to || !can_take_copy(*to))
      return false;
    move(row, from, *to);
    return true;
  }

  // -- rebalancing ------------------------------------------------------------

  /// Compares how many replica pairs share a zone after and before moving a
  /// replica. `less` means that the move improves zone diversity.
  [[nodiscard]] std::strong_ordering
  compare_crowding(const nodes& row, node_id from, node_id to) const {
    return count_in_same_zone(now_, to, all_but(row, from))
           <=> count_in_same_zone(now_, from, row);
  }

  void spread_over_zones(nodes& row) {
    for (;;) {
      const auto from = find_worst(row);
      if (count_in_same_zone(now_, from, row) == 0)
        return;
      const auto to = find_target(all_but(row, from));
      if (!to || !can_take_copy(*to) || compare_crowding(row, from, *to) >= 0)
        return;
      move(row, from, *to);
    }
  }

  void spread_replicas() {
    while (relieve_a_node()) {
      // The loop terminates: each move reduces the sum of the squared loads.
    }
  }

  /// Moves one replica from the most loaded to the least loaded node, subject
  /// to zone constraints. Returns false if no move helps.
  bool relieve_a_node() {
    auto order = present_;
    std::ranges::sort(order, {}, [this](node_id node) {
      return std::tuple{load_.at(node), node};
    });
    for (auto from = order.rbegin(); from != order.rend(); ++from)
      for (auto to : order)
        if (load_[*from] > load_[to] + 1 && can_take_copy(to)
            && move_replica(*from, to))
          return true;
    return false;
  }

  /// Moves one replica between the two nodes. Prefers a follower, which is
  /// cheaper to move than a leader.
  bool move_replica(node_id from, node_id to) {
    nodes* best = nullptr;
    for (auto* row : shard_rows())
      if (has(*row, from) && !has(*row, to)
          && (best == nullptr
              || (best->front() == from && row->front() != from))
          && compare_crowding(*row, from, to) <= 0)
        best = row;
    if (best != nullptr)
      move(*best, from, to);
    return best != nullptr;
  }

  /// The first node in a Raft group's node list is its preferred leader, so
  /// draining nodes go last. If the preferred leader is down, the elected
  /// leader takes its place, which avoids a leadership transfer.
  void choose_leader(shard_id group) {
    auto& row = rows_[group.value()];
    std::stable_partition(row.begin(), row.end(),
                          [this](node_id node) { return active(node); });
    const auto led = facts_.led.find(group);
    if (is_reachable(row.front()) || led == facts_.led.end())
      return;
    if (const auto winner = std::ranges::find(row, led->second.leader);
        winner != row.end() && active(*winner))
      std::iter_swap(row.begin(), winner);
  }

  std::vector<nodes*> shard_rows() {
    std::vector<nodes*> found;
    for (std::size_t i = 0; i < limits::shard_count; ++i)
      found.push_back(&rows_[i]);
    return found;
  }

  std::vector<placement_row> changes() {
    std::vector<placement_row> found;
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i) {
      const auto before = nodes_of(now_, shard_id{i});
      if (!std::ranges::equal(before, rows_[i]))
        found.push_back({shard_id{i}, std::move(rows_[i])});
    }
    return found;
  }

  const cluster_map& now_;
  const plan_facts& facts_;
  nodes active_;
  nodes present_; // active, reachable and not due for replacement
  std::map<node_id, std::size_t> load_;
  std::vector<nodes> rows_; // indexed by Raft group
};

// -- leader balancing ---------------------------------------------------------

using row_list = std::vector<nodes*>;
using counts = std::map<node_id, std::size_t>;
/// Maps each node that can receive a shard's leadership to that shard's node
/// list.
using paths = std::map<node_id, nodes*>;

/// Finds all nodes to which `from` can shift leadership, directly or through a
/// chain of transfers.
paths reach(const row_list& all, const counts& led, node_id from) {
  paths seen{{from, nullptr}};
  std::deque<node_id> next{from};
  while (!next.empty()) {
    const auto at = next.front();
    next.pop_front();
    for (auto* row : all) {
      if (row->empty() || row->front() != at)
        continue;
      for (auto to : *row)
        if (led.contains(to) && seen.try_emplace(to, row).second)
          next.push_back(to);
    }
  }
  return seen;
}

/// Shifts leadership along the chain of transfers in `seen` that ends at `to`.
void follow_back(const paths& seen, node_id to) {
  for (auto* row = seen.at(to); row != nullptr; row = seen.at(to)) {
    const auto from = row->front();
    std::iter_swap(row->begin(), std::find(row->begin(), row->end(), to));
    to = from;
  }
}

/// Moves the leadership of one Raft group away from a busy node. Returns false
/// if no move improves the balance.
bool improve(const row_list& all, counts& led) {
  std::vector<std::pair<std::size_t, node_id>> order;
  for (const auto& [node, count] : led)
    order.emplace_back(count, node);
  std::sort(order.rbegin(), order.rend());
  for (const auto& [count, from] : order) {
    const auto seen = reach(all, led, from);
    auto best = from;
    for (const auto& [to, row] : seen)
      if (led.at(to) < led.at(best))
        best = to;
    if (led.at(best) + 1 >= count)
      continue;
    follow_back(seen, best);
    --led.at(from);
    ++led.at(best);
    return true;
  }
  return false;
}

} // namespace

std::vector<placement_row> plan_placement(const cluster_map& now,
                                          const plan_facts& facts) {
  return planner{now, facts}.plan();
}

void spread_leaders(const std::vector<std::vector<node_id>*>& rows,
                    const std::vector<node_id>& active) {
  counts led;
  for (auto node : active)
    led[node] = 0;
  for (const auto* row : rows)
    if (!row->empty() && led.contains(row->front()))
      ++led[row->front()];
  while (improve(rows, led)) {
    // The loop terminates: each step reduces the sum of the squared counts.
  }
}

} // namespace caucus::cluster
