// Suggests a correction for a mistyped option, command or setting name.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace caucus {

/// The Levenshtein distance, where swapping two adjacent bytes is one edit.
[[nodiscard]] inline std::size_t edit_distance(std::string_view a,
                                               std::string_view b) {
  std::vector cost(a.size() + 1, std::vector<std::size_t>(b.size() + 1));
  for (std::size_t i = 0; i <= a.size(); ++i)
    for (std::size_t j = 0; j <= b.size(); ++j) {
      auto& best = cost[i][j] = std::max(i, j);
      if (i > 0 && j > 0)
        best = std::min({cost[i - 1][j] + 1, cost[i][j - 1] + 1,
                         cost[i - 1][j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1)});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1])
        best = std::min(best, cost[i - 2][j - 2] + 1);
    }
  return cost.back().back();
}

/// Returns "; did you mean NAME?" to append to an error message, or an empty
/// string if none of `names` resembles `typed`. `prefix` is printed before the
/// suggested name, but is not compared.
[[nodiscard]] inline std::string
did_you_mean(std::string_view typed, const std::vector<std::string>& names,
             const std::string& prefix = {}) {
  constexpr std::size_t typed_bytes_max = 64; // `typed` may come from a client
  if (typed.size() > typed_bytes_max)
    return {};
  const auto typos_max = std::min<std::size_t>(typed.size() / 3, 3);
  std::string suggestion;
  auto best = std::string::npos;
  for (const auto& name : names) {
    const auto distance = edit_distance(typed, name);
    // Also match a name with a missing or extra suffix, such as `data-dir` for
    // `data`.
    const bool shares_stem
      = std::min(typed.size(), name.size()) >= 4
        && (name.starts_with(typed) || typed.starts_with(name));
    if (distance < best && (distance <= typos_max || shares_stem)) {
      best = distance;
      suggestion = "; did you mean " + prefix + name + '?';
    }
  }
  return suggestion;
}

} // namespace caucus
