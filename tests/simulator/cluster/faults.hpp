// Injects random faults from docs/internals/failure_model.md.
#pragma once

#include "tests/simulator/cluster/machine.hpp"

namespace caucus::simulator {

/// Each seed enables only some kinds of fault (swarm testing), because one kind
/// can hide another: a node that keeps crashing never fills a queue.
class fault_injector {
public:
  fault_injector(data_centre& site, machines& nodes);

  /// Injects faults, all of which end within about `duration`.
  void start(micros duration, std::function<void(const fault&)> on_fault);
  /// Injects one short fault, often while some actors are starved of CPU time.
  void inject_single(std::size_t round);

  /// Makes the network or the disk of `target` slow, until the returned action
  /// is called.
  [[nodiscard]] action degrade(machine& target, lead_obstacle how);

  [[nodiscard]] const std::vector<fault>& history() const { return history_; }
  [[nodiscard]] bool is_busy(shard_id shard) const;

private:
  using injection = void (fault_injector::*)(machine&);
  using directions = std::vector<std::pair<std::size_t, std::size_t>>;

  void plan_next();
  void inject_at_message(std::string_view actor);
  void inject(machine& target);
  machine& choose_target();
  std::size_t choose_peer(const machine& target);
  directions choose_routes(const machine& target);
  micros draw_duration();
  /// Records a fault. Returns the function that records its end.
  action begin(fault_kind kind, std::vector<std::size_t> nodes,
               const std::string& text);
  void heal_after(
    micros duration, action end, action heal = [] {});
  void change_routes(fault_kind kind, const directions& routes,
                     network::route change);
  void transfer_leaders(machine& target, std::size_t avoided);
  void starve_actors(micros duration);
  void undrain(const std::string& path, const action& end);
  web_socket* choose_socket(machine& target);

  void crash(machine& target);
  void crash_all(machine&);
  void shut_down(machine& target);
  void pause(machine& target);
  void slow_disk(machine& target);
  void skew_clock(machine& target);
  void disconnect(machine& target);
  void slow_reader(machine& target);
  void delay(machine& target);
  void partition(machine& target);
  void reset_links(machine& target);
  void flood_relays(machine& target);
  void flood_link(machine& target);
  void move_leaders(machine& target);
  void move_behind_slow_link(machine& target);
  void move_unnoticed(machine& target);
  void drain(machine& target);

  data_centre& site_;
  event_loop& loop_ = site_.loop;
  random_source& random_ = loop_.random();
  machines& nodes_;
  std::vector<shard_id> busy_;
  std::vector<injection> mix_; // repeats give weight
  std::function<void(const fault&)> on_fault_;
  micros gap_max_;
  micros duration_max_;
  micros end_ = 0;
  bool is_draining_ = false;
  std::vector<fault> history_;
};

} // namespace caucus::simulator
