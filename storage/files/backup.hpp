// Takes the files out of the copies of nodes. These functions block.
#pragma once

#include "storage/files/guarded_store.hpp"

namespace caucus::files {

/// Fills the local store of the new data folder `data`, and turns the old
/// cluster's `layout` into that of the new one, whose node is `self`. A store
/// that no copy contains stays in the layout. Its marker names the old cluster,
/// so the new one only reads it.
result restore_files(const std::vector<std::string>& copies,
                     const std::string& data, node_id self,
                     store_layout& layout);

} // namespace caucus::files
