// One shard's search index on disk (docs/internals/decisions/0064-search.md).
// It maps each word to the messages that contain it, or have contained it since
// deleted text was last purged from disk.
#pragma once

#include "storage/search/segment.hpp"
#include "storage/search/sqlite.hpp"

#include <optional>
#include <unordered_map>

namespace caucus::search {

/// The seqs in (after, last].
struct seq_range {
  message_seq after{};
  message_seq last{};
};

/// A stored segment. The segments of a conversation never overlap.
struct segment_info {
  seq_range seqs{};
  /// The size, measured in short messages. A long message counts as several.
  std::size_t weight = 0;
  /// Whether a message was edited, deleted or expired after it was indexed.
  bool is_stale = false;
  unix_ms oldest_ms = 0; // timestamps of the oldest and the newest message
  unix_ms newest_ms = 0;
  std::int64_t first_block = 0;
  std::int64_t block_count = 0;
  /// Release 1.2 marked the segment as stale, and did not list its deleted
  /// messages for `edits_in`.
  bool has_unlisted_deletions = false;
};

/// What a search needs of a segment before it looks that segment up.
struct listed_segment {
  const conv_id* conv = nullptr;
  seq_range seqs{};
  unix_ms oldest_ms = 0;
  unix_ms newest_ms = 0;
  bool may_match = true; // false if a lookup would find no candidates
};

struct lookup {
  std::vector<candidate> candidates{}; // sorted by time, then by seq
  std::size_t bytes = 0;               // size of the blocks read
  bool is_complete = false;
};

/// The last event of a conversation that has been checked for edits and
/// deletions. No segment extends beyond the watermark.
struct watermark {
  message_seq seq{};
  message_id id{}; // 0 if unknown
};

/// Opens the SQLite file on demand, and creates it on the first write. After a
/// failure, all calls are no-ops until `remove`. Not thread safe.
class index_file {
public:
  explicit index_file(std::filesystem::path path) : path_(std::move(path)) {}

  /// Lists the conversations that have a watermark, ordered by id.
  [[nodiscard]] std::vector<std::string> conversations(const std::string& after,
                                                       std::size_t limit);
  [[nodiscard]] watermark watermark_of(const conv_id& conv);
  /// Returns the first `limit` segments that end after `after`, ordered by seq.
  [[nodiscard]] std::vector<segment_info>
  segments_of(const conv_id& conv, message_seq after = {},
              std::size_t limit = INT64_MAX);
  /// Appends all segments for a search, which point to `conv`. Caches those of
  /// a small conversation, so that later searches can rule them out at once.
  void list_segments(const conv_id& conv, std::span<const std::string> terms,
                     std::vector<listed_segment>& into);
  /// Caches a small conversation ahead of a search, if the cache has room.
  void preload(const conv_id& conv);
  /// Returns the messages that were edited or deleted after they were indexed.
  [[nodiscard]] std::vector<message_seq> edits_in(const conv_id& conv,
                                                  const segment_info& segment);
  /// Returns the messages in `seqs` that may have all of `pattern::terms`.
  [[nodiscard]] lookup find(const conv_id& conv, seq_range seqs,
                            const std::vector<std::string>& terms);
  /// The reader adds the size of each block that it reads to `bytes`, if given.
  [[nodiscard]] segment_reader read(const segment_info& segment,
                                    std::size_t* bytes = nullptr);

  // -- writes, which form one transaction until `commit` ----------------------

  void set_watermark(const conv_id& conv, watermark through);
  void erase_watermark(const conv_id& conv);
  /// Stores a new segment. Returns `segment` with its times and blocks set.
  segment_info add(const conv_id& conv, segment_info segment,
                   segment_builder content);
  /// Extends a segment up to `last`, across seqs without messages.
  void extend(const conv_id& conv, segment_info& segment, message_seq last);
  void mark_stale(const conv_id& conv, segment_info& segment);
  /// Deletes a segment, and overwrites its words.
  void erase(const conv_id& conv, const segment_info& segment);
  void add_edit(const conv_id& conv, message_seq message);
  void erase_edits(const conv_id& conv, seq_range seqs);
  void commit();

  // -- the file ---------------------------------------------------------------

  /// Reopens the file, and checks the structure of all tables but the large one
  /// that holds the blocks. Damage sets `status`.
  void verify_tables();
  /// Checks up to `limit` blocks from the id `first` on. Returns the id from
  /// which to continue, or 0 at the end. Damage sets `status`.
  std::int64_t verify_blocks(std::int64_t first, std::size_t limit);

  /// Checkpoints and truncates SQLite's WAL. Until then, the words of deleted
  /// segments may remain on disk.
  void empty_log();

  /// Frees the memory and the two file descriptors until the next call.
  void close();
  /// Deletes the file and clears any error. Returns false if deletion failed.
  bool remove();

  [[nodiscard]] bool exists() const;
  /// Returns the first error, if any call has failed.
  [[nodiscard]] expected<void> status() const {
    return db_ ? db_->status() : expected<void>{};
  }
  void fail(std::string reason) { open().fail(std::move(reason)); }

private:
  struct cached_segment {
    segment_info info;
    std::optional<term_filter> filter{}; // set by the first lookup

    [[nodiscard]] bool may_match(std::span<const std::string> terms) const;
  };

  /// Returns null unless `seqs` is a cached segment that may have a filter.
  cached_segment* find_cached(const conv_id& conv, seq_range seqs);
  void load_filter(cached_segment& segment);
  sqlite_connection& open();
  sqlite_connection& transaction();
  /// The transaction for a change to the conversation's segments.
  sqlite_connection& change_segments(const conv_id& conv);
  /// Returns an empty string after a failure.
  std::string read_block(std::int64_t id);

  std::filesystem::path path_;
  std::optional<sqlite_connection> db_;
  std::unordered_map<conv_id, std::vector<cached_segment>> cache_;
};

} // namespace caucus::search
