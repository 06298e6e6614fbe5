// Callback-based Raft proposals, for callers that are not coroutines.
#include "actors/services/messaging.hpp"

#include "actors/services/requests.hpp"

namespace caucus {

void propose_command(caf::scheduled_actor* self, const actor_registry& actors,
                     shard_id shard, const command& command,
                     std::function<void(const apply_result&)> then) {
  ask(self, actors.router, make_proposal(shard, command))
    .then([then = std::move(then)](const caf::expected<apply_result>& result) {
      if (result)
        then(*result);
      else
        then({.error = code_of(result), .reason = text_of(result.error())});
    });
}

} // namespace caucus
