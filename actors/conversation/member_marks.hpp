// Handles the delivery and read receipts of a conversation's members.
#pragma once

#include "actors/conversation/conversation_context.hpp"
#include "actors/conversation/member_state.hpp"

#include <vector>

namespace caucus {

/// Proposes the first read or delivery receipt to Raft immediately, and batches
/// the receipts that follow within `mark_pause_ms`. Under sustained overload,
/// the first receipt is delayed too. Each caller gets a response after the
/// commit.
class member_marks {
public:
  member_marks(conversation_context& context, member_state& members)
    : context_(context), members_(members) {}

  void on(const conv_call& call, const frame::mark_delivered& request,
          const reply_promise& promise);
  void on(const conv_call& call, const frame::mark_read& request,
          const reply_promise& promise);
  /// Proposes any queued read and delivery receipts to Raft immediately.
  void propose_batch();

private:
  struct waiting_mark {
    advance_mark mark;
    connection_id connection;
    reply_promise promise;
    bool can_wait = false;
  };
  using batch = std::vector<waiting_mark>;

  void add_mark(const conv_call& call, mark_pair wanted,
                const reply_promise& promise);
  [[nodiscard]] mono_ms wait_ms() const;
  void propose_when_due();
  void finish_batch(const batch& marks, const apply_result& result);
  void announce_batch(const batch& marks, const written_rows& changes);
  void send_mark(const member_row& reader, connection_id except);

  conversation_context& context_;
  member_state& members_;
  batch waiting_;
  std::size_t pending_ = 0; // receipts that are queued or in flight
  mono_ms pause_ends_ = 0;
  bool timer_armed_ = false;
};

} // namespace caucus
