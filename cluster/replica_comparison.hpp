// Decides which replicas of a shard are wrong if their hashes differ.
#pragma once

#include <algorithm>
#include <cstdint>
#include <span>
#include <vector>

namespace caucus::cluster {

/// The values are sent between nodes: never renumber them.
enum class replica_verdict : std::uint8_t {
  agrees = 0,   // the replica has the hash of a majority
  outvoted = 1, // a majority has another hash
  disputed = 2, // no hash has a majority
  last = disputed,
};

/// Returns a verdict for each hash. Pass the hashes of all replicas.
[[nodiscard]] inline std::vector<replica_verdict>
compare_hashes(std::span<const std::uint64_t> hashes) {
  const auto has_majority = [hashes](std::uint64_t hash) {
    return 2 * std::ranges::count(hashes, hash) > std::ssize(hashes);
  };
  const auto otherwise = std::ranges::any_of(hashes, has_majority)
                           ? replica_verdict::outvoted
                           : replica_verdict::disputed;
  std::vector<replica_verdict> verdicts;
  for (const auto hash : hashes)
    verdicts.push_back(has_majority(hash) ? replica_verdict::agrees
                                          : otherwise);
  return verdicts;
}

} // namespace caucus::cluster
