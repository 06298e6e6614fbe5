// Restores uploaded files from copies of nodes' data directories. Blocking.
#pragma once

#include "storage/files/directory_store.hpp"
#include "storage/files/guarded_store.hpp"

namespace caucus::files {

struct upload_source {
  std::string dir; // a data directory or an unpacked backup
  object_filter is_wanted{};
};

/// Copies the uploaded files from the directories `copies` into the new data
/// directory `data`. Updates `layout`, the list of file stores, for the new
/// cluster, whose only node is `self`. If the old cluster's shared store was
/// not copied, it stays in `layout`. It is read-only, because its marker file
/// still names the old cluster as owner.
result restore_files(const std::vector<upload_source>& copies,
                     const std::string& data, node_id self,
                     store_layout& layout);

} // namespace caucus::files
