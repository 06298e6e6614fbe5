// One shard's search index on disk (docs/internals/decisions/0064-search.md).
// It maps each word to the messages that contain it, or have contained it since
// deleted text was last purged from disk.
#pragma once

#include "model/ids.hpp"
#include "model/time.hpp"
#include "storage/rocks/stale_rows.hpp"
#include "storage/search/sqlite.hpp"

#include <map>
#include <optional>
#include <set>

namespace caucus::search {

/// The index splits each conversation into ranges of this many seqs. Terms are
/// scoped to their range, so a lookup never scans messages outside it.
inline constexpr std::uint64_t seq_range_size = 4096;

struct seq_range {
  std::uint64_t number = 0; // seq / seq_range_size
  unix_ms oldest_ms = 0; // timestamps of the range's oldest and newest message
  unix_ms newest_ms = 0;
};

/// A message that may match.
struct candidate {
  unix_ms sent_ms = 0;
  message_seq seq{};
};

struct lookup {
  std::vector<candidate> candidates{}; // sorted by time, then by seq
  std::size_t pages = 0;               // SQLite pages read
  bool is_complete = false;
};

/// The last event of a conversation that has been added to the search index.
struct watermark {
  message_seq seq{};
  message_id id{}; // 0 if unknown
};

/// The messages with a seq in (after, last], which must be reindexed because
/// their index partition was dropped to purge deleted text. A gap lies within
/// one `seq_range`.
struct gap {
  message_seq after{};
  message_seq last{};
};

/// The index updates for one conversation in one transaction.
struct additions {
  watermark through{};
  std::vector<std::pair<candidate, std::vector<std::string>>> terms{};
  std::vector<gap> gaps{}; // the remainder of each gap being reindexed
};

/// Opens the SQLite file on demand, and creates it on the first `add`. After a
/// failure, all calls are no-ops until `remove`. Not thread safe.
class index_file {
public:
  explicit index_file(std::filesystem::path path) : path_(std::move(path)) {}

  [[nodiscard]] watermark watermark_of(const conv_id& conv);
  [[nodiscard]] std::vector<seq_range> ranges_of(const conv_id& conv);
  [[nodiscard]] std::vector<gap> gaps_of(const conv_id& conv);
  [[nodiscard]] bool has_gaps();
  /// Returns the messages in a seq range that have all of `pattern::terms`.
  [[nodiscard]] lookup find(const conv_id& conv, std::uint64_t range_number,
                            const std::vector<std::string>& terms);

  /// Writes the batch atomically.
  void add(const std::map<conv_id, additions>& batch);

  /// Returns the index partitions that contain these messages. A partition is
  /// one FTS5 table, and holds whole seq ranges.
  [[nodiscard]] std::set<std::int64_t>
  parts_of(std::span<const storage::message_span> messages);
  /// Securely deletes an index partition (one FTS5 table), and marks its
  /// messages for reindexing. Returns the affected conversations.
  std::set<std::string> drop_part(std::int64_t part);
  /// Checkpoints and truncates SQLite's WAL. Until then, the words of dropped
  /// partitions may remain on disk.
  void empty_log();

  /// Frees the memory and the two file descriptors until the next call.
  void close();
  /// Deletes the file and clears any error. Returns false if deletion failed.
  bool remove();

  [[nodiscard]] bool exists() const;
  /// Returns the first error, or an empty string if all calls have succeeded.
  [[nodiscard]] std::string error() const { return db_ ? db_->error() : ""; }
  void fail(std::string reason) { open().fail(std::move(reason)); }

private:
  sqlite_connection& open();
  /// Extends the time bounds of the seq ranges that get new messages. Returns
  /// each range's index partition (FTS5 table), keyed by range number.
  std::map<std::uint64_t, std::int64_t> widen_ranges(std::int64_t conv_key,
                                                     const additions& added);
  /// Returns the index partition (FTS5 table) that holds a range of a
  /// conversation's messages. A new range gets a partition that is not full.
  std::int64_t choose_part(std::int64_t conv_key, std::uint64_t range_number);

  std::filesystem::path path_;
  std::optional<sqlite_connection> db_;
};

} // namespace caucus::search
