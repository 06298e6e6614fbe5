// The marker is a small object that identifies a file store and the cluster
// that may write to it. Its content is `ID OWNER`.
#pragma once

#include "storage/files/object_store.hpp"

namespace caucus::files {

inline constexpr const char* marker_name = "caucus-store";
/// The owner in the marker file of a directory that no cluster may write to: a
/// backup, or the source of a file migration.
inline constexpr const char* no_owner = "nobody";
/// The id in the marker file of uploads that were unpacked from a backup whose
/// list of file stores is lost.
inline constexpr const char* unknown_store = "unknown";

struct marker {
  std::string id{};
  std::string owner{}; // a cluster's id in decimal, or `no_owner`

  bool operator==(const marker&) const = default;
};

result read_marker(object_store& store, marker& found);
result write_marker(object_store& store, const marker& wanted);

} // namespace caucus::files
