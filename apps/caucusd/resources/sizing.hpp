// Chooses a node's thread counts and cache sizes (decision 0080).
#pragma once

#include "apps/caucusd/resources/resources.hpp"

#include <cstddef>

namespace caucus::node {

/// A value of 0 means "choose automatically".
struct sizing {
  std::size_t io_threads = 0;
  std::size_t worker_threads = 0;
  std::size_t reader_threads = 0;
  /// Each thread hashes one password at a time.
  std::size_t account_threads = 0;
  std::size_t block_cache_mib = 0;
  /// Scales the database's write buffers and row caches (see
  /// `storage::database_options`).
  std::size_t cache_percent = 0;

  bool operator==(const sizing&) const = default;
};

/// Keeps the explicit values in `given`, and derives the others from `allowed`.
[[nodiscard]] sizing choose_sizing(sizing given, const resources& allowed);

} // namespace caucus::node
