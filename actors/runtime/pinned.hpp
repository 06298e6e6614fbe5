// Runs actors on the I/O thread of their socket. Only this file depends on how
// CAF schedules actors.
//
// CAF 0.18.7 cannot bind an actor to a thread: `enqueue` gives a ready actor to
// the sender's execution unit. A pinned actor passes its own unit instead, as
// CAF's I/O brokers do (libcaf_io, abstract_broker.cpp). Its subtype `io_actor`
// distinguishes it from actors that run in CAF's thread pool.
#pragma once

#include "model/limits.hpp"

#include <caf/all.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <functional>
#include <mutex>
#include <utility>
#include <vector>

namespace caucus {

/// Runs pinned actors on one I/O thread. Ready actors are collected and run in
/// one burst, so that a fan-out to many connections wakes the thread once.
class io_unit : public caf::execution_unit {
public:
  /// Runs a function on the I/O thread, later. Thread safe.
  using post_function = std::function<void(std::function<void()>)>;

  io_unit(caf::actor_system& sys, post_function post)
    : caf::execution_unit(&sys), post_(std::move(post)) {}

  /// Called on any thread when a pinned actor gets a message, and when a pinned
  /// actor sends one. `job` is the receiver, which may be an ordinary actor in
  /// CAF's thread pool.
  void exec_later(caf::resumable* job) override {
    if (job->subtype() == caf::resumable::io_actor)
      add(job);
    else
      system().scheduler().enqueue(job);
  }

  /// Calls `f` on the I/O thread, after the actors that are ready now. A
  /// message that an actor sends to itself may be handled before those actors
  /// run.
  void after_ready_actors(std::function<void()> f) {
    add(new function_job{std::move(f)}); // the queue owns the initial reference
  }

private:
  class function_job final : public caf::ref_counted, public caf::resumable {
  public:
    explicit function_job(std::function<void()> f) : f_(std::move(f)) {}

    resume_result resume(caf::execution_unit*, std::size_t) override {
      f_();
      return done;
    }
    void intrusive_ptr_add_ref_impl() override { ref(); }
    void intrusive_ptr_release_impl() override { deref(); }

  private:
    std::function<void()> f_;
  };

  /// Virtual, so that the simulator can run one message at a time.
  virtual void add(caf::resumable* job) {
    bool wake = false;
    {
      std::lock_guard guard{mutex_};
      ready_.push_back(job);
      wake = !std::exchange(awake_, true);
    }
    if (wake)
      post_([this] { run_burst(); });
  }

  /// Runs a limited number of actors, including those that become ready
  /// meanwhile. Then yields to socket I/O while the data is still in the CPU
  /// cache.
  void run_burst() {
    for (std::size_t i = 0; i < limits::actors_per_burst; ++i) {
      if (next_ == running_.size() && !refill())
        return; // the next `add` wakes the thread
      run(running_[next_++]);
    }
    post_([this] { run_burst(); });
  }

  /// Moves the ready actors to `running_`. Returns false if there are none.
  bool refill() {
    running_.clear();
    next_ = 0;
    std::lock_guard guard{mutex_};
    running_.swap(ready_);
    awake_ = !running_.empty();
    return awake_;
  }

  /// CAF adds a reference when it schedules a job. Keep the reference if the
  /// job is requeued, and release it otherwise.
  void run(caf::resumable* job) {
    switch (job->resume(this, SIZE_MAX)) { // `pinned` limits the turn
      case caf::resumable::resume_later: add(job); break;
      case caf::resumable::shutdown_execution_unit: break;
      default: caf::intrusive_ptr_release(job);
    }
  }

  post_function post_;
  std::mutex mutex_;
  std::vector<caf::resumable*> ready_;   // guarded by mutex_
  bool awake_ = false;                   // guarded by mutex_
  std::vector<caf::resumable*> running_; // only for the I/O thread
  std::size_t next_ = 0;                 // index into running_
};

/// Pins an actor class to the I/O thread (`io_unit`) that it was spawned with.
/// The actor handles up to `MessagesPerTurn` messages before it yields.
template <class Base,
          std::size_t MessagesPerTurn = limits::actor_messages_per_turn>
class pinned : public Base {
public:
  template <class... Ts>
  explicit pinned(caf::actor_config& cfg, Ts&&... xs)
    : Base(cfg, std::forward<Ts>(xs)...),
      unit_(dynamic_cast<io_unit*>(cfg.host)) {
    if (unit_ == nullptr)
      std::abort(); // spawned without spawn_pinned: a programmer's error
  }

  using Base::enqueue;

  bool enqueue(caf::mailbox_element_ptr element,
               caf::execution_unit*) override {
    return Base::enqueue(std::move(element), unit_);
  }

  caf::resumable::resume_result resume(caf::execution_unit* unit,
                                       std::size_t messages) override {
    return Base::resume(unit, std::min(messages, MessagesPerTurn));
  }

  caf::resumable::subtype_t subtype() const override {
    return caf::resumable::io_actor;
  }

private:
  io_unit* unit_;
};

/// Spawns an actor derived from `pinned` on the I/O thread of `unit`. May be
/// called from any thread.
template <class Impl, class... Ts>
auto spawn_pinned(caf::actor_system& sys, io_unit& unit, Ts&&... xs) {
  caf::actor_config cfg{&unit};
  return sys.spawn_impl<Impl, caf::no_spawn_options>(cfg,
                                                     std::forward<Ts>(xs)...);
}

} // namespace caucus
