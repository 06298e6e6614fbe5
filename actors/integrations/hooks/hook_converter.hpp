// Converts incoming webhook payloads into messages on a dedicated thread. On
// the shared actor pool, a large payload would delay conversations.
#pragma once

#include "actors/services/node_status.hpp"
#include "net/http/hook_payload.hpp"

#include <caf/all.hpp>

namespace caucus {

/// For fairness, payloads are converted round-robin by the user who created the
/// webhook. Thread safe.
class hook_converter {
public:
  /// May be called on any thread. Receives nullopt if the queue is full or the
  /// node is shutting down.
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
