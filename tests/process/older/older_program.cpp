// Turns caucusd into caucusd-older, which poses as the previous release: it
// supports only that release's cluster version. PRETEND_SHARDS overrides its
// shard count.
#include "model/limits.hpp"
#include "model/version.hpp"

#include <cstdlib>

caucus::program_format caucus::this_program() noexcept {
  static const auto* const shards = std::getenv("PRETEND_SHARDS");
  return {oldest_served_version, oldest_served_version,
          shards == nullptr ? limits::shard_count
                            : static_cast<std::uint16_t>(std::atoi(shards))};
}
