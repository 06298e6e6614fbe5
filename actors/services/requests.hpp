// Coroutine helpers for committing Raft commands and responding to requests.
#pragma once

#include "actors/runtime/ask.hpp"
#include "actors/services/messaging.hpp"

namespace caucus {

/// Makes an error with a human-readable message. An empty `text` selects the
/// default message for `code`.
[[nodiscard]] caf::error error_with(errc code, std::string_view text = {});

/// Returns the error code, or errc::none on success.
template <class T>
[[nodiscard]] errc code_of(const caf::expected<T>& result) {
  return result ? errc::none : to_errc(result.error());
}

/// Fails the task if the state machine rejected the command.
task<apply_result> require_applied(task<apply_result> proposal);

/// Asks the shard's leader to commit `command`, without a deadline. Fails if
/// the state machine rejects it. After errc::timeout, the outcome is unknown.
task<apply_result> commit_command(caf::scheduled_actor* self,
                                  const router_actor& router, shard_id shard,
                                  const command& command);

/// Like `commit_command`, for a command that no client waits for (see
/// `propose::can_wait`).
task<apply_result> commit_deferred(caf::scheduled_actor* self,
                                   const router_actor& router, shard_id shard,
                                   const command& command);

/// Fulfils the promise `to` with the result of `work`. Errors are converted to
/// `errc`, which can be sent to other nodes.
template <class T>
void respond_to(caf::typed_response_promise<T> to, task<T> work) {
  std::move(work).then([to](caf::expected<T> result) mutable {
    if (!result)
      to.deliver(error_with(code_of(result), text_of(result.error())));
    else if constexpr (std::is_void_v<T>)
      to.deliver();
    else
      to.deliver(std::move(*result));
  });
}

/// Responds to the current request with the result of `work`.
template <class T>
caf::typed_response_promise<T> respond_with(caf::scheduled_actor* self,
                                            task<T> work) {
  auto to = self->make_response_promise<T>();
  respond_to(to, std::move(work));
  return to;
}

} // namespace caucus
