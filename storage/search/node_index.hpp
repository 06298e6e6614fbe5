// The search indexes of all shards on this node.
#pragma once

#include "storage/search/index_file.hpp"

#include <atomic>
#include <functional>
#include <span>

namespace caucus::storage {
class state_store;
} // namespace caucus::storage

namespace caucus::search {

/// The data directory's subdirectory for the search indexes.
inline constexpr std::string_view directory_name = "search";

struct index_options {
  std::filesystem::path directory{};
  /// Each index needs two file descriptors. Indexes beyond this limit are
  /// closed after each use.
  std::size_t open_files_max = SIZE_MAX;
  /// Whether the disk has free space. Indexing pauses while this is false.
  std::function<bool()> has_room = [] { return true; };
  /// Whether search is enabled. The indexes are deleted while this is false.
  std::function<bool()> is_on = [] { return true; };
  /// Called with the error when a failed index is deleted, to be rebuilt.
  std::function<void(shard_id, const std::string&)> on_failure
    = [](shard_id, const std::string&) {};
};

struct segment_list {
  std::vector<listed_segment> segments{}; // they point into `convs`
  bool is_complete = false;
};

/// The functions block. Each group of functions below is called by one thread.
/// The threads share a lock per index, which is held for one transaction or
/// lookup.
class node_index {
public:
  /// `store` must outlive the index.
  node_index(storage::state_store& store, index_options options);
  ~node_index();

  // -- called on the indexing thread ------------------------------------------

  /// Starts an indexing round with the conversations changed since the last
  /// one. With `may_defer`, skips shards that have only a few changes.
  void begin_round(bool may_defer = false);
  /// Indexes one batch of messages in one transaction, choosing shards
  /// round-robin. Returns false when the work collected by `begin_round` is
  /// done.
  bool step();

  // -- called on the query thread ---------------------------------------------

  /// Indexes the new messages of these conversations, as far as `budget` allows
  /// (see `conversation_index`), and returns their segments.
  [[nodiscard]] segment_list
  list_segments(shard_id shard, std::span<const conv_id> convs,
                std::size_t& budget, std::span<const std::string> terms = {});
  /// See `index_file::find`.
  [[nodiscard]] lookup find(const conv_id& conv, seq_range seqs,
                            const std::vector<std::string>& terms);

  // -- called on the purge thread ---------------------------------------------

  /// Removes the words of all text that was deleted before this call.
  /// If disk space is low, deletes the whole index instead. Returns false if
  /// deleted words may remain, because `stop` was set or a file deletion
  /// failed.
  [[nodiscard]] bool purge(shard_id shard, const std::atomic<bool>& stop);

  // -- called on the scrub thread ---------------------------------------------

  /// Verifies a part of the shard's index. Start with a `block` of 0, and
  /// repeat until it is 0 again. Returns false if the index was damaged. It is
  /// then deleted, and rebuilt in the background.
  [[nodiscard]] bool verify(shard_id shard, std::int64_t& block);

  // -- non-blocking, and callable from any thread -----------------------------

  /// Whether the shard's index lacks changes that the indexer has taken.
  [[nodiscard]] bool is_behind(shard_id shard) const;
  /// Counts the shards whose index is not up to date.
  [[nodiscard]] std::size_t shards_behind() const;
  /// How many indexes were deleted because they failed.
  [[nodiscard]] std::uint64_t failures() const { return failures_; }

private:
  struct slot;
  class locked_slot;

  [[nodiscard]] std::filesystem::path path_of(std::string_view name) const;

  storage::state_store& store_;
  index_options options_;
  std::vector<std::unique_ptr<slot>> slots_; // by shard
  std::size_t turn_ = 0;
  std::atomic<std::uint64_t> failures_{0};
};

} // namespace caucus::search
