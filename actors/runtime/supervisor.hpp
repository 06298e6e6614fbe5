// Stops the node when an essential actor dies.
#pragma once

#include "actors/runtime/fatal.hpp"

#include <caf/all.hpp>

#include <map>
#include <string>
#include <utility>

namespace caucus {

/// SUPERVISOR: monitors the node's long-lived actors. A failed actor leaves
/// work in an unknown state, so the process exits and recovers by log replay.
using supervisor_actor = caf::typed_actor<
  // Starts monitoring an actor. The string is its name for the log.
  caf::result<void>(caf::monitor_atom, caf::strong_actor_ptr, std::string),
  // Stops a monitored actor that has been replaced.
  caf::result<void>(caf::close_atom, caf::strong_actor_ptr)>;

/// Returns a local actor's name, for logging.
template <class Handle>
[[nodiscard]] std::string name_of(const Handle& actor) {
  return caf::actor_cast<caf::local_actor*>(actor)->name();
}

class supervisor_state {
public:
  static inline const char* name = "supervisor";

  supervisor_state(supervisor_actor::pointer self, fatal_handler fatal)
    : self_(self), fatal_(std::move(fatal)) {}

  supervisor_actor::behavior_type make_behavior() {
    self_->set_down_handler([this](const caf::down_msg& down) {
      const auto actor = names_.extract(down.source.id());
      if (!actor.empty())
        fatal_("msg=actor_failed actor=" + actor.mapped()
                 + " reason=" + caf::to_string(down.reason),
               false);
    });
    return {[this](caf::monitor_atom, const caf::strong_actor_ptr& actor,
                   const std::string& called) {
              names_.emplace(actor->id(), called);
              self_->monitor(actor); // fires at once if the actor is dead
            },
            [this](caf::close_atom, const caf::strong_actor_ptr& actor) {
              names_.erase(actor->id());
              self_->send_exit(actor, caf::exit_reason::user_shutdown);
            }};
  }

private:
  supervisor_actor::pointer self_;
  fatal_handler fatal_;
  std::map<caf::actor_id, std::string> names_;
};

using supervisor_impl = supervisor_actor::stateful_impl<supervisor_state>;

} // namespace caucus
