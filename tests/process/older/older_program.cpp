// Turns caucusd into caucusd-older, which poses as the previous release: it
// supports only that release's cluster version. PRETEND_VERSION and
// PRETEND_SHARDS override its version and shard count.
#include "model/limits.hpp"
#include "model/version.hpp"

#include <cstdlib>

caucus::program_format caucus::this_program() noexcept {
  static const auto* const shards = std::getenv("PRETEND_SHARDS");
  static const auto* const version = std::getenv("PRETEND_VERSION");
  const auto only = version == nullptr
                      ? oldest_served_version
                      : static_cast<version_number>(std::atoi(version));
  return {only, only,
          shards == nullptr ? limits::shard_count
                            : static_cast<std::uint16_t>(std::atoi(shards))};
}
