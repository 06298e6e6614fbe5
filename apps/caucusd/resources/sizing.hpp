// Derives a node's thread counts, cache sizes and concurrency limits from its
// machine (decision 0080).
#pragma once

#include "support/resources.hpp"

#include <cstddef>
#include <string>

namespace caucus::node {

/// The number of file descriptors that each component may use. Rejecting a
/// connection is harmless, but failing to open a database file stops the node.
struct file_shares {
  std::size_t connections = 0; // client sockets
  std::size_t store = 0;       // SST files that RocksDB keeps open
  std::size_t search = 0;      // files that the search index keeps open
};

struct sizing {
  // -- options; 0 means "choose automatically" --------------------------------

  std::size_t io_threads = 0;
  std::size_t worker_threads = 0;
  std::size_t reader_threads = 0;
  /// Each thread hashes one password at a time.
  std::size_t account_threads = 0;
  std::size_t block_cache_mib = 0;
  std::size_t applier_threads = 0;

  // -- always derived ---------------------------------------------------------

  /// Scales the database's write buffers and caches of rows (see
  /// `storage::database_options`).
  std::size_t cache_percent = 0;
  /// RocksDB's concurrent flushes and compactions.
  std::size_t background_jobs = 0;
  /// Each pusher also has a thread for its HTTP client.
  std::size_t pusher_threads = 0;
  std::size_t snapshot_bytes_per_second = 0;
  file_shares files{};
  std::size_t push_requests = 0; // in flight, for each pusher
};

/// Keeps the explicit values in `given`, and derives the others from `allowed`.
/// `has_tls` refers to the client port.
[[nodiscard]] sizing choose_sizing(sizing given, const resources& allowed,
                                   bool has_tls = false);

/// Formats the resources and the chosen sizes as `name=value` pairs.
[[nodiscard]] std::string describe_sizing(const sizing& sizes,
                                          const resources& allowed);

} // namespace caucus::node
