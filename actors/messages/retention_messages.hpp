// Counts what a shorter retention period would delete. These messages are sent
// to other nodes, so the compatibility rules in support/codec.hpp apply.
#pragma once

#include "model/ids.hpp"
#include "support/version_marks.hpp"

#include <vector>

namespace caucus {

enum class expiring_kind : std::uint8_t {
  messages = 0,
  events = 1, // event feed entries
  last = events,
};

struct count_expired {
  static constexpr version_number added_in = 3;

  expiring_kind kind{};
  std::uint32_t age_s = 0; // count items older than this
  std::vector<shard_id> shards{};
};

/// The counts are estimates, because long conversations are only sampled.
struct expired_count {
  static constexpr version_number added_in = 3;

  std::uint64_t items = 0;
  std::uint64_t files = 0;
  std::uint64_t conversations = 0;
  bool is_partial = false; // the true counts may be much higher
};

} // namespace caucus
