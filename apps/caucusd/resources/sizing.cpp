// Divides cores between threads, and memory between caches and password hashes.
#include "apps/caucusd/resources/sizing.hpp"

#include "model/limits/back_ends.hpp"
#include "model/limits/memory.hpp"

#include <algorithm>

namespace caucus::node {

sizing choose_sizing(sizing given, const resources& allowed) {
  const auto set_default = [](std::size_t& field, std::size_t value) {
    if (field == 0)
      field = std::max<std::size_t>(1, value);
  };
  const auto half = allowed.cores / 2;
  set_default(given.io_threads, half);
  set_default(given.worker_threads, allowed.cores - half);
  set_default(given.reader_threads, 2); // I/O-bound
  const auto hash_kib
    = allowed.memory_bytes / 1024 * limits::hash_memory_percent / 100;
  set_default(
    given.account_threads,
    std::min<std::size_t>(half, hash_kib / limits::hash_memory_kib_max));
  set_default(given.cache_percent,
              std::clamp<std::size_t>(allowed.memory_bytes * 100
                                        / limits::full_caches_memory_bytes,
                                      limits::cache_percent_min, 100));
  set_default(given.block_cache_mib,
              limits::block_cache_mib * given.cache_percent / 100);
  return given;
}

} // namespace caucus::node
