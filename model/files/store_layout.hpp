// The directory or S3 bucket that holds a cluster's uploaded files, and each
// node's health report for it.
#pragma once

#include "model/ids.hpp"
#include "model/version.hpp"

#include <string>
#include <vector>

namespace caucus {

/// The location and credentials of a directory or S3 bucket.
struct store_access {
  std::string url{};    // see storage/files/store_url.hpp
  std::string key_id{}; // if empty, taken from the node's environment
  std::string secret{}; // encrypted in a `store_row`

  bool operator==(const store_access&) const = default;
};

struct store_row {
  std::string id{}; // matches the id in the store's marker file
  store_access access{};
  node_id node{}; // only for a local store

  /// Whether this file store is the `files` subdirectory in one node's data
  /// directory.
  [[nodiscard]] bool is_local() const { return access.url.empty(); }

  bool operator==(const store_row&) const = default;
};

/// The directories or S3 buckets that hold uploads. New files are written to
/// the last of these stores. Any earlier stores are directories whose files are
/// being migrated to it.
using store_layout = std::vector<store_row>;

/// The name of the cluster-wide setting that lists the file stores.
inline constexpr std::string_view setting_files = "files";

/// The result of a node's latest file store health check.
struct store_report {
  std::string store{}; // the id of the last store in the layout
  std::string probe{}; // a random string that the node wrote to that store
  std::vector<std::string> seen{}; // ids of the stores that the node found
  bool differs = false;    // the node sees a different store than its peers
  std::string problem{};   // an error message for the operator
  std::uint64_t moved = 0; // files that the node migrated to the last store

  bool operator==(const store_report&) const = default;
};

/// An operator's request to migrate all files to `to`. Never sent between
/// nodes.
struct move_files {
  store_access to{};
  bool takes_over = false; // proceed even if another cluster owns the store
};

/// Converts the list of file stores to and from its stored form
/// (`setting_files`). An empty list is encoded as an empty string.
[[nodiscard]] std::string encode_layout(const store_layout& layout);
[[nodiscard]] store_layout decode_layout(std::string_view bytes);

} // namespace caucus
