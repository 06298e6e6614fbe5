// Budgets file descriptors so that connections cannot exhaust them. Rejecting a
// connection is harmless, but failing to open a database file stops the node.
#pragma once

#include <cstddef>

namespace caucus::node {

/// The number of file descriptors that each component may use.
struct file_shares {
  /// Client sockets; at most `limits::connections_max`.
  std::size_t connections = 0;
  /// SST files that RocksDB keeps open; at most `limits::store_files_max`.
  std::size_t store = 0;
  /// Files that the search index keeps open.
  std::size_t search = 0;
};

/// Divides `files` descriptors. Sockets get all but `limits::files_reserve`, or
/// three quarters if `files` is small. Of the other descriptors, RocksDB gets
/// half and search a quarter. The rest is for logs, compactions, libraries and
/// temporary files.
[[nodiscard]] file_shares share_files(std::size_t files);

/// Tries to raise the soft open file limit to the hard limit, and returns the
/// resulting limit. Call once, before other threads start.
[[nodiscard]] std::size_t raise_file_limit();

} // namespace caucus::node
