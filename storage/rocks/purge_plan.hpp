// Splits a purge, which removes deleted text from disk, into key ranges that
// are compacted one at a time.
#pragma once

#include "storage/rocks/stale_rows.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

namespace caucus::storage {

/// The keys from `first` to `last`, inclusive.
struct key_span {
  std::string first;
  std::string last;
  std::uint64_t bytes = 0; // total size of the SST files in the span
  std::string file{};      // the file name, if the span is a single file

  [[nodiscard]] bool overlaps(const key_span& other) const {
    return first <= other.last && other.first <= last;
  }
  bool operator==(const key_span&) const = default;
};

/// Returns the key ranges (spans) to compact, which cover all of `wanted`.
/// `files` are the SST files of RocksDB's last level, sorted by key.
///
/// A span consists of whole files and the key gaps before them. This way, a
/// file that holds several shards is rewritten only once, and every compaction
/// reaches the last level. Only a single-file span may exceed `bytes_max`.
[[nodiscard]] inline std::vector<key_span>
plan_purge(const span_set& wanted, const std::vector<key_span>& files,
           std::uint64_t bytes_max) {
  if (wanted.spans().empty())
    return {};
  const auto& last_wanted = wanted.spans().rbegin()->second;
  if (files.empty())
    return {{wanted.spans().begin()->first, last_wanted}};
  std::vector<key_span> plan;
  bool follows = false; // whether the previous file is in the plan
  for (std::size_t i = 0; i < files.size(); ++i) {
    key_span part{{}, files[i].last, files[i].bytes};
    part.first = i == 0 ? std::string{} : files[i - 1].last + '\0';
    if (i + 1 == files.size())
      part.last = std::max(part.last, last_wanted);
    const bool is_wanted = wanted.overlaps(part.first, part.last);
    if (is_wanted && follows && plan.back().bytes + part.bytes <= bytes_max) {
      plan.back().last = part.last;
      plan.back().bytes += part.bytes;
    } else if (is_wanted) {
      plan.push_back(part);
    }
    follows = is_wanted;
  }
  return plan;
}

} // namespace caucus::storage
