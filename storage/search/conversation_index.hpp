// Builds, merges and purges the segments of one conversation.
#pragma once

#include "storage/rocks/state_store.hpp"
#include "storage/search/index_file.hpp"

namespace caucus::search {

/// A short-lived object for one call. The caller commits the transaction.
///
/// `budget` limits the work, and is measured in short messages. The functions
/// subtract their work, and return false if the budget runs out first. A
/// segment is always completed, even beyond the budget. A budget of 0 permits
/// no write.
class conversation_index {
public:
  conversation_index(storage::state_store& store, index_file& file,
                     conv_id conv, std::size_t& budget);

  /// Makes all messages searchable by their current text.
  bool update();

  /// Removes deleted words from the segments that end after `done`, and
  /// advances `done`. The conversation needs an `update` afterwards.
  bool purge(message_seq& done);

private:
  /// Marks the segments whose messages were edited, deleted or expired.
  bool mark_stale_segments();
  void note_change(const conv_entry& change);
  [[nodiscard]] bool is_in_log(watermark through) const;

  /// Indexes the messages that no segment covers.
  bool fill_gaps();
  /// Indexes the start of a gap, and merges the result with small predecessors.
  /// `before` lists the segments before the gap, and receives the new segment.
  void append_segment(std::vector<segment_info>& before, seq_range gap);
  /// Replaces a stale segment. Messages that no longer fit become a gap.
  void rebuild(const segment_info& stale);
  /// Reads as many of `seqs` as fit into one segment.
  segment_info read_messages(seq_range seqs, segment_builder& content);

  void spend(std::size_t work) { budget_ -= std::min(work, budget_); }

  storage::state_store& store_;
  index_file& file_;
  conv_id conv_;
  std::size_t& budget_;
  std::optional<conversation_row> row_; // empty if deleted
  message_seq expired_;                 // no message up to this seq remains
  std::vector<segment_info> segments_;
};

} // namespace caucus::search
