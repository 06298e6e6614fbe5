// Which folder or bucket has the files of a cluster, and what nodes see there.
#pragma once

#include "model/ids.hpp"
#include "model/version.hpp"

#include <string>
#include <vector>

namespace caucus {

/// How to reach a folder or a bucket.
struct store_access {
  std::string url{};    // see storage/files/store_url.hpp
  std::string key_id{}; // empty: the key in the node's environment
  std::string secret{}; // encrypted in a `store_row`

  bool operator==(const store_access&) const = default;
};

struct store_row {
  std::string id{}; // as in the store's marker
  store_access access{};
  node_id node{}; // only for a local store

  /// Whether it is the folder `files` in the data folder of `node`.
  [[nodiscard]] bool is_local() const { return access.url.empty(); }

  bool operator==(const store_row&) const = default;
};

/// New files go to the last store. Any before it are folders whose files are
/// moving there.
using store_layout = std::vector<store_row>;

/// The setting of the control group that has the store_layout.
inline constexpr std::string_view setting_files = "files";

/// What one node found at its last check.
struct store_report {
  std::string store{};             // the id of its last store
  std::string probe{};             // random text that it has written there
  std::vector<std::string> seen{}; // the ids of the stores that it has found
  bool differs = false;            // it sees another store than other nodes
  std::string problem{};           // for the operator
  std::uint64_t moved = 0;         // files that it has moved to the last store

  bool operator==(const store_report&) const = default;
};

/// From an operator: keep the files in `to` from now on. Never crosses a link.
struct move_files {
  store_access to{};
  bool takes_over = false; // even if another cluster owns that store
};

/// The value of `setting_files`, and back. An empty layout is an empty value.
[[nodiscard]] std::string encode_layout(const store_layout& layout);
[[nodiscard]] store_layout decode_layout(std::string_view bytes);

} // namespace caucus
