// Formats a count with its noun: "1 shard" or "2 shards".
#pragma once

#include <cstdint>
#include <string>

namespace caucus {

[[nodiscard]] inline std::string counted_noun(std::uint64_t count,
                                              const char* noun) {
  return std::to_string(count) + ' ' + noun + (count == 1 ? "" : "s");
}

} // namespace caucus
