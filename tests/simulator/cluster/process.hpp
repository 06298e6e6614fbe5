// One run of a server process: an actor system without threads, in which each
// actor message is an event.
#pragma once

#include "actors/runtime/pinned.hpp"
#include "tests/simulator/cluster/disk.hpp"
#include "tests/simulator/cluster/fiber.hpp"

namespace caucus::simulator {

/// Never destroyed. After a crash, its actors simply never run again.
class process : public event_owner {
public:
  process(event_loop& loop, std::string name, disk& storage);

  caf::actor_system& system() { return *system_; }
  io_unit* add_io_thread();
  void after(micros delay, action run) {
    loop_.after(delay, std::move(run), this);
  }
  /// Each process's monotonic clock has its own origin.
  [[nodiscard]] micros monotonic() const { return origin_ + loop_.now(); }
  [[nodiscard]] mono_ms monotonic_ms() const {
    return monotonic() / millisecond;
  }

  /// Blocks the running actor while the others continue. Only the writers of
  /// the Raft log and of the high-water mark block; other callers do not wait.
  void block(micros duration);

  [[nodiscard]] std::size_t count_actors(std::string_view called) const;

  /// Called with an actor's name before it handles a message. May be null.
  std::function<void(std::string_view)> on_message;
  /// The longest extra time that actors wait for a CPU, by their name.
  std::map<std::string_view, micros> starved;

private:
  class scheduler;
  class io_thread;

  micros draw_wake_time();
  void schedule(caf::resumable* job, micros delay);
  /// Handles one message. Returns whether the job has more.
  bool step(caf::resumable* job, caf::execution_unit* unit);
  void trace_message(caf::scheduled_actor& actor);

  event_loop& loop_;
  disk& disk_;
  micros origin_;
  micros wake_time_;
  micros preemption_time_;
  caf::actor_system_config config_;
  caf::execution_unit* pool_ = nullptr;
  std::vector<std::unique_ptr<io_unit>> io_threads_;
  std::map<std::string_view, fiber> fibers_; // by actor name
  std::vector<caf::actor_addr> started_;
  std::unique_ptr<caf::actor_system> system_;
};

} // namespace caucus::simulator
