// Tracks the rows whose old versions may contain deleted text, so that a purge
// rewrites only the SST files that hold them.
#pragma once

#include "model/ids.hpp"

#include <map>
#include <span>
#include <string>
#include <vector>

namespace caucus::storage {

class apply_view;
class data_keys;

/// A set of keys, stored as inclusive ranges.
class span_set {
public:
  void add(std::string first, std::string last);

  /// If there are more than `count_max` ranges, merges the closest neighbours
  /// until about half of `count_max` remain. The result is a superset.
  void coarsen(std::size_t count_max);

  [[nodiscard]] bool overlaps(std::string_view first,
                              std::string_view last) const;

  /// First key -> last key, without overlap.
  [[nodiscard]] const auto& spans() const noexcept { return spans_; }

private:
  std::map<std::string, std::string, std::less<>> spans_;
};

/// An inclusive range of messages in key order. The default covers all of them.
struct message_span {
  struct position {
    std::string conv;
    std::uint64_t seq = 0;
  };

  position first{"", 0};
  position last{"\x7f", 0};
};

/// The key ranges that were deleted or overwritten since the last purge.
struct stale_rows {
  span_set erased;      // both keys and values may contain deleted text
  span_set overwritten; // only the old values may contain deleted text

  void add(const stale_rows& other);
  /// Marks the whole shard as possibly containing deleted text. Used when the
  /// exact rows are unknown.
  void add_shard(shard_id shard);

  /// Returns the ranges of messages, in the shard of `keys`, whose old versions
  /// may contain deleted text.
  [[nodiscard]] std::vector<message_span> messages(const data_keys& keys) const;
};

/// Records the rows that a state machine write batch has deleted or
/// overwritten, and whose old versions must be purged from disk.
void note_stale_rows(apply_view& batch, std::span<stale_rows> by_shard);

} // namespace caucus::storage
