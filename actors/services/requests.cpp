// Coroutine helpers for committing Raft commands.
#include "actors/services/requests.hpp"

namespace caucus {

caf::error error_with(errc code, std::string_view text) {
  return caf::make_error(code, std::string{text});
}

task<apply_result> require_applied(task<apply_result> proposal) {
  auto result = AWAIT(std::move(proposal));
  if (result.error != errc::none)
    co_return error_with(result.error, result.reason);
  co_return result;
}

task<apply_result> commit_command(caf::scheduled_actor* self,
                                  const router_actor& router, shard_id shard,
                                  const command& command) {
  return require_applied(ask(self, router, make_proposal(shard, command)));
}

task<apply_result> commit_deferred(caf::scheduled_actor* self,
                                   const router_actor& router, shard_id shard,
                                   const command& command) {
  auto proposal = make_proposal(shard, command);
  proposal.can_wait = true;
  return require_applied(ask(self, router, std::move(proposal)));
}

} // namespace caucus
