// Restores uploaded files from copies of nodes' data directories.
#include "storage/files/backup.hpp"

#include "storage/files/digest.hpp"
#include "storage/files/directory_store.hpp"

#include <algorithm>

namespace caucus::files {

result restore_files(const std::vector<upload_source>& copies,
                     const std::string& data, node_id self,
                     store_layout& layout) {
  const auto last = layout.empty() ? store_row{} : layout.back();
  bool has_any = false;
  bool has_last = false;
  for (const auto& copy : copies) {
    const auto from = copy.dir + '/' + local_directory;
    marker found;
    if (auto read = read_marker(*open_directory(from), found);
        read.code == outcome::failed)
      return read;
    if (found.id == unknown_store)
      found.id = last.id;
    else if (std::ranges::count(layout, found.id, &store_row::id) == 0)
      continue;
    if (auto copied
        = copy_objects(from, data + '/' + local_directory, copy.is_wanted);
        !copied.ok())
      return copied;
    has_any = true;
    has_last = has_last || found.id == last.id;
  }
  layout.clear();
  if (has_any)
    layout.push_back({random_hex(), {}, self});
  if (!has_last && !last.is_local())
    layout.push_back(last);
  return {};
}

} // namespace caucus::files
