// The write path for conversation entries, such as messages.
#pragma once

#include "actors/conversation/id_pool.hpp"
#include "actors/conversation/member_state.hpp"

namespace caucus {

/// Proposes conversation entries, such as messages, to Raft in increasing id
/// order, and responds after the commit. Members receive entries in seq order,
/// even if the sender has timed out.
class entry_pipeline {
public:
  entry_pipeline(conversation_context& context, member_state& members)
    : context_(context), members_(members) {}

  /// Queues a conversation entry for commit. Fails with errc::rate_limited if
  /// delivery to the members lags too far behind. See `pending_entry` for the
  /// parameters.
  void add_entry(caucus::command command, const user_id& caller,
                 const reply_promise& promise, unix_ms arrived_ms,
                 std::optional<std::string> check_reason = {},
                 const std::optional<frame::author_profile>& author = {});
  /// Rejects a request for missing permissions, unless it retries a message
  /// that is already stored: the sender must not get `forbidden` for a message
  /// that others can read. Only the state machine can look up the idempotency
  /// key (`cid`), so the message is proposed to Raft with just that key and a
  /// content hash.
  void reject_unless_stored(const conv_call& call, right_set missing,
                            const reply_promise& promise);
  /// Assigns ids to queued conversation entries and proposes them to Raft.
  /// Keeps their arrival order, even when an entry has to wait for more ids to
  /// be leased.
  void propose_pending_entries();
  void reject_pending_entries(errc why);
  /// Responds to `msg.append` or `msg.close` with the streamed message's state.
  void respond_to_stream(const stream_outcome& outcome, std::size_t units,
                         const reply_promise& promise);

private:
  /// A conversation entry, such as a message, that is not committed yet. It
  /// gets its id and timestamp when it is proposed to Raft.
  struct pending_entry {
    caucus::command command{};
    reply_promise promise{};
    user_id caller{};
    mono_ms since = 0;
    // The reason that the moderation webhook gave for its verdict. Absent if no
    // webhook was called.
    std::optional<std::string> check_reason{};
    // The required permissions that the sender lacks. If non-empty, only a
    // retry of an already stored message can succeed.
    right_set missing_rights{};
    unix_ms arrived_ms = 0; // see `conv_call`
    std::optional<frame::author_profile> author{};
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
  void propose(const std::shared_ptr<pending_entry>& made, message_id id);
  [[nodiscard]] frame::reply reply_of(const pending_entry& made,
                                      const auto& entry) const;
  void finish_pending_entry(const pending_entry& made,
                            const apply_result& result);
  void finish_entry(const pending_entry& made, const entry_result& written,
                    std::uint32_t units);
  void finish_joins(const pending_entry& made, const written_rows& changes);
  void respond_to_change(const pending_entry& made,
                         const std::vector<user_id>& users,
                         membership_row membership, frame::reply reply);
  void finish_import(const pending_entry& made, const import_result& imported);
  void send_entry(const pending_entry& made, const conv_entry& entry,
                  bool opens_channel);
  void send_redacted(const pending_entry& made, const conv_entry& entry,
                     message_seq first_seq, conversation_cache::receivers to);
  void send_removal(const entry_result& written, message_seq earlier_removal);
  void welcome(std::vector<user_id> newcomers);

  conversation_context& context_;
  member_state& members_;
  id_pool ids_;
  /// Conversation entries that are waiting for an id, in arrival order.
  std::deque<std::shared_ptr<pending_entry>> pending_entries_;
  bool leasing_ = false;
  bool is_paused_ = false; // a pacing timer will resume `pending_entries_`
};

} // namespace caucus
