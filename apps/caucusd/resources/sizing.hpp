// Decides how many threads and how large caches a node has (decision 0110).
#pragma once

#include "apps/caucusd/resources/resources.hpp"

#include <cstddef>

namespace caucus::node {

/// 0: not decided yet.
struct sizing {
  std::size_t io_threads = 0;
  std::size_t worker_threads = 0;
  std::size_t reader_threads = 0;
  /// Each one hashes one password at a time.
  std::size_t account_threads = 0;
  std::size_t block_cache_mib = 0;
  /// See `storage::database_options`.
  std::size_t cache_percent = 0;

  bool operator==(const sizing&) const = default;
};

/// Keeps what the operator has `given`, and replaces each 0 by a value that
/// fits into `allowed`.
[[nodiscard]] sizing choose_sizing(sizing given, const resources& allowed);

} // namespace caucus::node
