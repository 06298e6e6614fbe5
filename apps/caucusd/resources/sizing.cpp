// Divides a machine's cores, memory and file descriptors between a node's
// components. docs/reference/options.md lists the rules.
#include "apps/caucusd/resources/sizing.hpp"

#include "model/limits.hpp"
#include "model/limits/back_ends.hpp"
#include "model/limits/machine.hpp"
#include "model/limits/memory.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace caucus::node {

namespace {

std::size_t choose_block_cache_mib(std::uint64_t memory_bytes,
                                   std::size_t cache_percent) {
  if (memory_bytes <= limits::full_caches_memory_bytes)
    return limits::block_cache_mib * cache_percent / 100;
  const auto extra_mib
    = (memory_bytes - limits::full_caches_memory_bytes) >> 20;
  return limits::block_cache_mib + extra_mib / limits::block_cache_divisor;
}

/// Client sockets get all descriptors except `reserve`, or three quarters if
/// there are few. Of the others, RocksDB gets half and search a quarter. The
/// rest is for push requests, logs, compactions and temporary files.
file_shares share_files(const resources& allowed, std::size_t reserve,
                        bool has_tls) {
  if (allowed.files < 2 * reserve)
    reserve = allowed.files / 4;
  const auto connections = std::min<std::size_t>(
    {allowed.files - reserve, limits::connections_max,
     allowed.memory_bytes / limits::memory_bytes_per_connection(has_tls)});
  const auto store_max = std::max<std::size_t>(
    limits::store_files_max,
    allowed.memory_bytes / limits::memory_bytes_per_store_file);
  const auto others = allowed.files - connections;
  return {connections, std::min(others / 2, store_max), others / 4};
}

} // namespace

sizing choose_sizing(sizing given, const resources& allowed, bool has_tls) {
  const auto set_default = [](std::size_t& field, std::size_t value) {
    if (field == 0)
      field = std::max<std::size_t>(1, value);
  };
  const auto memory = allowed.memory_bytes;
  const auto half = allowed.cores / 2;
  set_default(given.io_threads, half);
  set_default(given.worker_threads, allowed.cores - half);
  set_default(given.reader_threads, std::max<std::size_t>(2, half));
  set_default(given.applier_threads, std::min(half / 2, limits::appliers_max));
  set_default(given.account_threads,
              limits::hash_threads(allowed.cores, memory));
  const auto scale = std::clamp<std::size_t>(
    std::min<std::size_t>(half, memory / limits::memory_bytes_per_scale), 1,
    limits::machine_scale_max);
  // Rows are cached for active users, whose number depends on the cores.
  given.cache_percent = std::clamp<std::size_t>(
    memory * 100 / limits::full_caches_memory_bytes, limits::cache_percent_min,
    std::max<std::size_t>(100, 50 * scale));
  set_default(given.block_cache_mib,
              choose_block_cache_mib(memory, given.cache_percent));
  given.background_jobs = std::max<std::size_t>(2, scale);
  given.snapshot_bytes_per_second = limits::snapshot_bytes_per_second * scale;
  // The sockets for push requests come out of the reserved descriptors.
  given.pusher_threads = std::clamp<std::size_t>(
    allowed.files / limits::files_per_scale, 1, scale);
  const auto reserve = limits::files_reserve * given.pusher_threads;
  given.files = share_files(
    allowed, std::clamp(allowed.files / 8, reserve, 4 * reserve), has_tls);
  // Pushers get a quarter of the other descriptors, two for each request.
  given.push_requests = std::clamp(
    (allowed.files - given.files.connections) / 8 / given.pusher_threads,
    limits::push_requests_min, limits::push_requests_max);
  return given;
}

std::string describe_sizing(const sizing& sizes, const resources& allowed) {
  const std::pair<const char*, std::size_t> values[]{
    {"memory_mib", allowed.memory_bytes >> 20},
    {"io_threads", sizes.io_threads},
    {"worker_threads", sizes.worker_threads},
    {"account_threads", sizes.account_threads},
    {"block_cache_mib", sizes.block_cache_mib},
    {"reader_threads", sizes.reader_threads},
    {"applier_threads", sizes.applier_threads},
    {"cache_percent", sizes.cache_percent},
    {"background_jobs", sizes.background_jobs},
    {"pusher_threads", sizes.pusher_threads},
    {"push_requests", sizes.push_requests},
    {"snapshot_mib_per_second", sizes.snapshot_bytes_per_second >> 20},
    {"connections_max", sizes.files.connections},
    {"store_files", sizes.files.store}};
  auto text = fmt::format("cores={}", allowed.cores);
  for (const auto& [name, value] : values)
    text += fmt::format(" {}={}", name, value);
  return text;
}

} // namespace caucus::node
