// Converts the posts to hooks on a thread of its own. A large one would hold up
// the conversations on the actor pool.
#pragma once

#include "actors/services/node_status.hpp"
#include "net/http/hook_payload.hpp"

#include <caf/all.hpp>

namespace caucus {

/// Thread safe. The creators of hooks take turns.
class hook_converter {
public:
  /// Runs on any thread. Gets nothing if too many posts wait, or the node
  /// stops.
  using on_payload
    = std::function<void(std::optional<expected<net::hook_payload>>)>;

  hook_converter(caf::actor_system& system, const node_status& status);
  hook_converter(const hook_converter&) = delete;
  hook_converter& operator=(const hook_converter&) = delete;
  ~hook_converter();

  void convert(const user_id& creator, std::string body, on_payload done);

private:
  struct queue;
  struct worker_state;

  std::shared_ptr<queue> queue_;
  caf::actor worker_;
};

} // namespace caucus
