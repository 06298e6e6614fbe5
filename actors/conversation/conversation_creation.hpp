// Handles `conv.create`.
#pragma once

#include "actors/conversation/conversation_context.hpp"

namespace caucus {

/// Only the caller's conversation list is updated synchronously; the outbox
/// worker updates the other members' lists. A backend can choose the group id,
/// and need not be a member.
class conversation_creation {
public:
  explicit conversation_creation(conversation_context& context)
    : context_(context) {}

  void on(const conv_call& call, const frame::conv_create& request,
          const reply_promise& promise);

private:
  [[nodiscard]] user_id creator_of(const conv_call& call) const;
  void cache_created(const create_conversation& command,
                     const apply_result& result, const reply_promise& promise);
  void finish_create(const create_conversation& command, bool fresh,
                     const reply_promise& promise);

  conversation_context& context_;
};

} // namespace caucus
