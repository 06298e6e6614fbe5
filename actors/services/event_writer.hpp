// Writes the events that actors report to the node's log.
#pragma once

#include "actors/runtime/actor_clock.hpp"
#include "actors/runtime/event_log.hpp"

#include <functional>

namespace caucus {

/// EVENT WRITER: polls `event_log` every second, and writes the log lines that
/// are ready.
using event_writer_actor = caf::typed_actor<
  // INTERNAL: the next poll is due.
  caf::result<void>(caf::tick_atom)>;

class event_writer_state {
public:
  using sink = std::function<void(const event_log::line&)>;

  static inline const char* name = "event_writer";

  event_writer_state(event_writer_actor::pointer self, event_log* events,
                     sink write)
    : self_(self), events_(events), write_(std::move(write)) {}

  event_writer_actor::behavior_type make_behavior() {
    write_due_lines();
    return {[this](caf::tick_atom) { write_due_lines(); }};
  }

private:
  void write_due_lines() {
    for (const auto& line : events_->take(mono_now(self_)))
      write_(line);
    self_->delayed_send(self_, std::chrono::seconds{1}, caf::tick_atom_v);
  }

  event_writer_actor::pointer self_;
  event_log* events_;
  sink write_;
};

using event_writer_impl = event_writer_actor::stateful_impl<event_writer_state>;

} // namespace caucus
