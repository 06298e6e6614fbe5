// Commits appends to streamed messages in batches, and publishes the new text.
#include "actors/conversation/stream_appends.hpp"

namespace caucus {

void stream_appends::on(const conv_call& call, const frame::msg_append& request,
                        const reply_promise& promise) {
  context_.start_deadline(promise);
  appends_.add({call.user, request.seq, request.offset, request.text,
                call.privileged, request.target_id},
               promise);
  propose_appends();
}

/// While delivery to the members lags, appends to streamed messages are
/// delayed, which merges them into fewer events.
void stream_appends::propose_appends() {
  if (!appends_.can_start() || is_paused_)
    return;
  const std::chrono::milliseconds wait{
    context_.pacer.wait_ms(mono_now(context_.self))};
  if (wait.count() == 0)
    return commit_appends();
  is_paused_ = true;
  context_.self->run_delayed(std::max(wait, limits::pacing_step), [this] {
    is_paused_ = false;
    // Propose queued conversation entries before appends. Otherwise a fast
    // streamed message could starve the `msg.close` that should stop it.
    entries_.propose_pending_entries();
    commit_appends();
  });
}

void stream_appends::commit_appends() {
  context_.commit(
    append_texts{context_.conv, appends_.start(), context_.services->now()},
    [this](const apply_result& result) { finish_appends(result); });
}

void stream_appends::finish_appends(const apply_result& result) {
  if (result.error == errc::timeout)
    return context_.abandon_state();
  const auto batch = appends_.finish();
  if (const auto* applied = result.as<stream_result>()) {
    const auto units = fan_out_units(context_.cached->row().member_count);
    for (std::size_t i = 0; i < batch.promises.size(); ++i)
      entries_.respond_to_stream(applied->outcomes.at(i), units,
                                 batch.promises[i]);
    for (const auto& event :
         make_appended_events(context_.conv, batch.appends, applied->outcomes))
      send_appended(event);
    context_.services->metrics.frames.appends += batch.appends.size();
  } else {
    for (const auto& promise : batch.promises)
      context_.reject(promise, result.error, result.reason);
  }
  propose_appends();
}

/// A client that is too slow for this event gets a `heads` event (a prompt to
/// sync) instead, and refetches the message.
void stream_appends::send_appended(const frame::appended_event& event) {
  context_.pacer.count_entry(mono_now(context_.self));
  context_.send_event(context_.cached->readers_of(event.seq), event,
                      context_.ordered(context_.cached->head()));
}

} // namespace caucus
