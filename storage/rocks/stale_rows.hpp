// Tracks the rows whose old versions may contain deleted text, so that a purge
// rewrites only the SST files that hold them.
#pragma once

#include "model/ids.hpp"

#include <map>
#include <string>

namespace caucus::storage {

class apply_view;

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

/// The key ranges that were deleted or overwritten since the last purge. The
/// bounds of the ranges contain no user text.
struct stale_rows {
  span_set keys;   // both keys and values may contain deleted text
  span_set values; // only the old values may contain deleted text

  /// Covers all keys of a shard. Use this if its stale rows are unknown.
  [[nodiscard]] static stale_rows whole_shard(shard_id shard);

  void add(const stale_rows& other);
  /// Adds an inclusive range of rows within one table.
  void add_rows(const std::string& first, const std::string& last);
};

/// Returns the rows that a state machine write batch deletes or overwrites, and
/// whose old versions must be purged from disk.
[[nodiscard]] std::map<shard_id, stale_rows> find_stale_rows(apply_view& batch);

} // namespace caucus::storage
