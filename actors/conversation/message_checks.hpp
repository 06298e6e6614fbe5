// Runs messages through the backend's moderation webhook before they are
// stored.
#pragma once

#include "actors/conversation/check_queue.hpp"
#include "actors/conversation/entry_pipeline.hpp"

namespace caucus {

class message_checks {
public:
  message_checks(conversation_context& context, entry_pipeline& entries)
    : context_(context), entries_(entries) {}

  /// Queues the command to be committed, after calling the moderation webhook
  /// if required.
  void check_and_add(const conv_call& call, caucus::command&& command,
                     const reply_promise& promise);

private:
  using sender_queue = check_queue<reply_promise>;

  void queue_check(const conv_call& call, checked_command command,
                   const reply_promise& promise);
  void advance_checks(const user_id& sender);
  void start_check(const user_id& sender, sender_queue::item* item);
  void ask_checker(const user_id& sender, sender_queue::item* item,
                   std::string request);
  void finish_check(const user_id& sender, sender_queue::item item);

  conversation_context& context_;
  entry_pipeline& entries_;
  std::map<user_id, sender_queue> checks_; // by sender; empty queues are erased
};

} // namespace caucus
