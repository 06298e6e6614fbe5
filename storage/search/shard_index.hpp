// Keeps one shard's search index in sync with the shard's tables.
#pragma once

#include "storage/rocks/change_tracker.hpp"
#include "storage/rocks/state_store.hpp"
#include "storage/search/index_file.hpp"

#include <span>

namespace caucus::search {

/// How far a purge has progressed in a shard.
struct purge_cursor {
  std::string after{}; // the last conversation that is finished
  std::string conv{};  // the conversation that is finished up to `seq`
  message_seq seq{};
};

/// Tracks which conversations may have unindexed changes; at startup, all of
/// them may. See `conversation_index` for `budget`. Not thread safe.
class shard_index {
public:
  /// `store` must outlive the index.
  shard_index(storage::state_store& store, shard_id shard,
              std::filesystem::path path)
    : store_(store), shard_(shard), file_(std::move(path)) {}

  [[nodiscard]] index_file& file() noexcept { return file_; }

  void note_changes(storage::shard_changes changes);
  /// Schedules a rescan, which checks every conversation for unindexed messages
  /// and edits.
  void plan_rescan() noexcept { needs_rescan_ = true; }

  [[nodiscard]] bool is_rescanning() const noexcept {
    return needs_rescan_ || rescanned_through_;
  }
  [[nodiscard]] bool has_work() const noexcept {
    return is_rescanning() || !pending_.empty();
  }

  /// Removes deleted words from the next conversations in one transaction.
  /// Returns false at the end of the shard.
  bool purge_step(purge_cursor& cursor, std::size_t budget);

  /// Indexes the next batch of new messages and edits in one transaction.
  void step(std::size_t budget);

  /// Indexes these conversations now. Returns false if the work budget ran out.
  bool catch_up(std::span<const conv_id> convs, std::size_t& budget);

private:
  void advance_rescan();
  [[nodiscard]] bool may_be_behind(const conv_id& conv) const {
    return is_rescanning() || pending_.contains(conv.value());
  }

  storage::state_store& store_;
  shard_id shard_;
  index_file file_;
  std::set<std::string> pending_;
  bool needs_rescan_ = true;
  std::optional<std::string> rescanned_through_; // set during a rescan
};

} // namespace caucus::search
