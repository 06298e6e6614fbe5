// Reads pages of a conversation, for history, threads, pins and `sync`
// (docs/internals/decisions/0043-history-counts-messages.md).
#pragma once

#include "actors/reading/page_budget.hpp"
#include "model/frames/cost.hpp"
#include "model/frames/frame.hpp"
#include "storage/rocks/state_store.hpp"

#include <optional>
#include <vector>

namespace caucus {

/// Reads one conversation. Pages cover only entries from the row's `first_seq`
/// to its `head`, and end early when the budget is used up.
class history_reader {
public:
  /// The first three must outlive the reader. Polls get the vote of `user`.
  history_reader(storage::state_store& store, const conversation_row& conv,
                 page_budget& budget, user_id user = {})
    : store_(store), conv_(conv), budget_(budget), user_(std::move(user)) {}

  [[nodiscard]] frame::history_page read(const frame::msg_history& request);
  [[nodiscard]] frame::history_page read(const frame::conv_pins& request);
  [[nodiscard]] frame::history_page read(const frame::msg_get& request);

  /// The newest `limit` messages and notices below `before`.
  [[nodiscard]] frame::history_page read_before(message_seq before,
                                                std::size_t limit);

  /// The oldest messages and notices above `after`, and the older messages that
  /// changed in the same range: together at most `limit`.
  [[nodiscard]] frame::history_page read_after(message_seq after,
                                               std::size_t limit);

  /// What the pages so far have read.
  [[nodiscard]] const reading& work() const noexcept { return work_; }

private:
  [[nodiscard]] frame::seq_range range_before(message_seq before) const;
  [[nodiscard]] frame::seq_range range_after(message_seq after) const;
  [[nodiscard]] frame::history_page empty_page(frame::seq_range range) const;
  [[nodiscard]] frame::history_page read_log(frame::seq_range range,
                                             std::size_t limit, bool newest);
  [[nodiscard]] frame::history_page read_thread(message_seq root,
                                                frame::seq_range range,
                                                std::size_t limit, bool newest);
  void add_messages(frame::history_page& page,
                    const std::vector<message_seq>& seqs, std::size_t limit);
  [[nodiscard]] std::vector<conv_entry>
  load_messages(frame::seq_range range, std::size_t limit, bool newest);
  void merge_changes(std::vector<conv_entry>& messages, frame::seq_range range,
                     std::size_t limit);
  void skip_expired(frame::history_page& page);
  void fill(frame::history_page& page, std::vector<conv_entry> entries,
            std::size_t limit, bool newest);
  [[nodiscard]] bool add_target(frame::history_page& page, message_seq target,
                                std::size_t limit);
  [[nodiscard]] bool complete_and_fit(const frame::history_page& page,
                                      conv_entry& entry, std::size_t limit);

  storage::state_store& store_;
  const conversation_row& conv_;
  page_budget& budget_;
  user_id user_;
  reading work_;
};

/// Gives a poll the vote of `user`. Returns the number of rows that it has
/// read.
std::size_t fill_own_vote(storage::state_store& store, const conv_id& conv,
                          const user_id& user, conv_entry& entry);

/// The entry at `seq`, as clients get it. Empty: there is none.
[[nodiscard]] std::optional<conv_entry>
load_entry(storage::state_store& store, const conv_id& conv, message_seq seq);

} // namespace caucus
