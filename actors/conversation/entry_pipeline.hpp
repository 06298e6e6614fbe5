// The way of an entry, such as a message, into a conversation's log.
#pragma once

#include "actors/conversation/id_pool.hpp"
#include "actors/conversation/member_state.hpp"

namespace caucus {

/// Proposes ids in rising order, and answers after the commit. Members get the
/// entries in seq order, even if the sender no longer waits.
class entry_pipeline {
public:
  entry_pipeline(conversation_context& context, member_state& members)
    : context_(context), members_(members) {}

  /// errc::rate_limited: readers are too far behind. `draft` explains the rest.
  void add_entry(caucus::command command, const user_id& caller,
                 const reply_promise& promise, unix_ms arrived_ms,
                 std::optional<std::string> check_reason = {});
  /// A sender must never hear `forbidden` about a message that others can read.
  /// Only apply knows the `cid`, so it gets the hash, as after a check.
  void refuse_unless_stored(const conv_call& call, right_set missing,
                            const reply_promise& promise);
  /// Gives out ids and sends proposals in the order of the calls. No call
  /// overtakes one that waits for a lease.
  void propose_drafts();
  void refuse_drafts(errc why);
  /// Answers an append or a close with the state of the streamed message.
  void answer_stream(const stream_outcome& outcome, std::size_t units,
                     const reply_promise& promise);

private:
  /// An entry on its way to the log. The id and the time come last.
  struct draft {
    caucus::command command{};
    reply_promise promise{};
    user_id caller{};
    mono_ms since = 0;
    std::optional<std::string> check_reason{}; // absent: it was not checked
    right_set missing_rights{}; // if any, only a retry can succeed
    unix_ms arrived_ms = 0;     // as in `conv_call`
  };

  [[nodiscard]] bool admit_entry(const user_id& caller) const;
  void reserve_unknown_names(std::vector<user_id> names,
                             const reply_promise& promise,
                             std::function<void()> then);
  void reserve_by_shard(std::vector<user_id> names,
                        const reply_promise& promise,
                        std::function<void()> then);
  void propose_later(std::chrono::milliseconds wait);
  void lease_more_ids();
  void propose(const std::shared_ptr<draft>& made, message_id id);
  [[nodiscard]] frame::reply reply_of(const draft& made,
                                      const auto& entry) const;
  void finish_draft(const draft& made, const apply_result& result);
  void finish_entry(const draft& made, const entry_result& written,
                    std::uint32_t units);
  void finish_joins(const draft& made, const written_rows& changes);
  void answer_change(const draft& made, const std::vector<user_id>& users,
                     membership_row membership, frame::reply reply);
  void finish_import(const draft& made, const import_result& imported);
  void send_edit_or_click(conv_entry entry);
  void send_removal(const entry_result& written, message_seq earlier_removal);
  void welcome(std::vector<user_id> newcomers);

  conversation_context& context_;
  member_state& members_;
  id_pool ids_;
  /// Entries without an id, in the order of the calls.
  std::deque<std::shared_ptr<draft>> drafts_;
  bool leasing_ = false;
  bool is_paused_ = false; // a timer goes on with `drafts_`
};

} // namespace caucus
