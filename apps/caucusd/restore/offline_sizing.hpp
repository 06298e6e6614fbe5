// Sizes the databases of `backup verify`, `restore` and `recover`.
#pragma once

#include "apps/caucusd/file_limit.hpp"
#include "apps/caucusd/resources/sizing.hpp"
#include "storage/rocks/database.hpp"

#include <algorithm>

namespace caucus::node {

/// Shrinks the caches and write buffers to fit a quarter of the memory limit,
/// because these commands open several databases, often beside a running node.
[[nodiscard]] inline storage::database_options
fit_to_memory(storage::database_options options,
              resources allowed = read_resources(raise_file_limit())) {
  allowed.memory_bytes /= 4;
  const auto sizes = choose_sizing({}, allowed);
  options.block_cache_bytes
    = std::min(options.block_cache_bytes, sizes.block_cache_mib << 20);
  options.cache_percent = std::min(options.cache_percent, sizes.cache_percent);
  return options;
}

} // namespace caucus::node
