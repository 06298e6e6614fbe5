// The stored state of an account deletion (decision 0034).
#pragma once

#include "model/time.hpp"

#include <bit>
#include <cstdint>
#include <string_view>

namespace caucus {

/// What happens to a deleted user's messages. The values are stored on disk, so
/// never renumber them.
enum class removal_mode : std::uint8_t { keep = 0, erase = 1, last = erase };

[[nodiscard]] constexpr std::string_view to_string(removal_mode mode) noexcept {
  return mode == removal_mode::erase ? "erase" : "keep";
}

struct user_removal {
  unix_ms at_ms = 0;
  removal_mode mode = removal_mode::keep;
  // One bit for each shard that has finished processing the account deletion.
  std::uint64_t swept = 0;

  [[nodiscard]] std::uint32_t shards_done() const noexcept {
    return static_cast<std::uint32_t>(std::popcount(swept));
  }
  bool operator==(const user_removal&) const = default;
};

} // namespace caucus
