// Converts incoming webhook payloads into messages on a dedicated thread.
#include "actors/integrations/hooks/hook_converter.hpp"

#include "actors/runtime/blocking.hpp"
#include "actors/runtime/fair_queue.hpp"

namespace caucus {

/// The queue of payloads to convert. Used instead of the worker's mailbox,
/// which is neither fair nor bounded.
struct hook_converter::queue {
  struct job {
    std::string body;
    on_payload done;
  };

  std::optional<job> push(const user_id& creator, job added) {
    std::lock_guard lock{mutex};
    return jobs.push(creator, std::move(added));
  }

  std::optional<job> pop() {
    std::lock_guard lock{mutex};
    return jobs.pop();
  }

  std::mutex mutex;
  fair_queue<user_id, job> jobs{limits::hook_posts_waiting_max};
};

/// The worker actor. It receives one tick message for each queued payload.
struct hook_converter::worker_state {
  static inline const char* name = "hook_converter";

  worker_state(const node_status& status, std::shared_ptr<queue> waiting)
    : status(status), waiting(std::move(waiting)) {}

  caf::behavior make_behavior() {
    return {[this](caf::tick_atom) {
      const auto next = waiting->pop().value();
      if (status.stopping)
        next.done(std::nullopt);
      else
        next.done(net::read_hook_payload(next.body));
    }};
  }

  const node_status& status;
  std::shared_ptr<queue> waiting;
};

hook_converter::hook_converter(caf::actor_system& system,
                               const node_status& status)
  : queue_(std::make_shared<queue>()),
    worker_(spawn_blocking<caf::stateful_actor<worker_state>>(system, status,
                                                              queue_)) {}

hook_converter::~hook_converter() {
  caf::anon_send_exit(worker_, caf::exit_reason::user_shutdown);
}

void hook_converter::convert(const user_id& creator, std::string body,
                             on_payload done) {
  if (const auto dropped
      = queue_->push(creator, {std::move(body), std::move(done)}))
    dropped->done(std::nullopt);
  else
    caf::anon_send(worker_, caf::tick_atom_v);
}

} // namespace caucus
