// The command `msg.append`, which adds text to a streamed message.
#pragma once

#include "actors/conversation/append_queue.hpp"
#include "actors/conversation/entry_pipeline.hpp"

namespace caucus {

/// An append extends an existing streamed message, so it gets no id or seq. The
/// state machine accepts or rejects each append in a batch individually.
class stream_appends {
public:
  stream_appends(conversation_context& context, entry_pipeline& entries)
    : context_(context), entries_(entries) {}

  void on(const conv_call& call, const frame::msg_append& request,
          const reply_promise& promise);

private:
  void propose_appends();
  void commit_appends();
  void finish_appends(const apply_result& result);
  void send_appended(const frame::appended_event& event);

  conversation_context& context_;
  entry_pipeline& entries_;
  append_queue<reply_promise> appends_;
  bool is_paused_ = false; // a pacing timer will resume `appends_`
};

} // namespace caucus
