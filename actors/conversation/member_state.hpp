// Handles member commands that add nothing to the conversation's history, such
// as typing indicators.
#pragma once

#include "actors/conversation/conversation_context.hpp"
#include "actors/conversation/typing_throttle.hpp"

namespace caucus {

/// To handle a new command, add an `on` overload. Dispatch finds it
/// automatically.
class member_state {
public:
  explicit member_state(conversation_context& context) : context_(context) {}

  void on(const conv_call& call, const frame::conv_members& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::conv_info&,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::mark_unread& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::mark_thread& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::thread_follow& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::thread_unfollow& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::thread_info& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::typing_set& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::conv_notify& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::conv_move& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::conv_draft& request,
          const reply_promise& promise);
  /// Sends the user's current preferences and unread count to all of the user's
  /// connections. A reader actor computes the count.
  void send_preferences(const user_id& user);
  /// Whether receipts and typing indicators must not reveal the caller's
  /// presence.
  [[nodiscard]] bool is_hidden(const conv_call& call) const;

private:
  /// `members` has `limit + 1` rows if there is a next page.
  void respond_with_page(const user_id& reader, std::vector<member_row> members,
                         std::size_t limit, right_set rights,
                         const reply_promise& promise);
  /// Calls `on_change`, if set, after the command has changed the member's
  /// state.
  void propose_preference(const user_id& user, const command& command,
                          const reply_promise& promise,
                          std::function<void()> on_change = {});
  void propose_following(const set_following& change,
                         const reply_promise& promise);
  [[nodiscard]] right_set usable_rights(const conv_call& call) const;

  conversation_context& context_;
  typing_throttle typing_; // used only for large groups
};

} // namespace caucus
