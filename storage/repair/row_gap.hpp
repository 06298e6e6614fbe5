// A range of a shard's rows that cannot be read.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace caucus::storage {

/// The keys in [begin, end), without the shard and generation prefix, as in
/// `chunk_rows`. Some rows in the range may still exist.
struct row_gap {
  static constexpr const char* shard_end = "\xff"; // above every table

  std::string begin{};
  std::string end = shard_end;

  /// The keys that start with `prefix`, whose last byte must not be 0xff.
  [[nodiscard]] static row_gap of_prefix(std::string_view prefix) {
    row_gap all{std::string{prefix}, std::string{prefix}};
    ++all.end.back();
    return all;
  }

  bool operator==(const row_gap&) const = default;
};

using row_gaps = std::vector<row_gap>;

/// The ranges that are in both lists.
[[nodiscard]] inline row_gaps intersect(const row_gaps& some,
                                        const row_gaps& others) {
  row_gaps both;
  for (const auto& one : some)
    for (const auto& other : others)
      if (row_gap common{std::max(one.begin, other.begin),
                         std::min(one.end, other.end)};
          common.begin < common.end)
        both.push_back(std::move(common));
  return both;
}

/// Whether a gap has any key that starts with `prefix`.
[[nodiscard]] inline bool has_gap(const row_gaps& gaps,
                                  std::string_view prefix) {
  return !intersect(gaps, {row_gap::of_prefix(prefix)}).empty();
}

[[nodiscard]] inline bool is_in_gap(const row_gaps& gaps,
                                    std::string_view key) {
  return std::ranges::any_of(gaps, [key](const row_gap& gap) {
    return gap.begin <= key && key < gap.end;
  });
}

} // namespace caucus::storage
