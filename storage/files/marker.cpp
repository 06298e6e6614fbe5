// Reads and writes a file store's ownership marker.
#include "storage/files/marker.hpp"

#include <sstream>

namespace caucus::files {

result read_marker(object_store& store, marker& found) {
  constexpr std::size_t marker_bytes_max = 128;
  auto read = store.read(marker_name, 0, marker_bytes_max);
  found = {};
  std::istringstream{read.bytes} >> found.id >> found.owner;
  return read;
}

result write_marker(object_store& store, const marker& wanted) {
  return store.write(marker_name, wanted.id + ' ' + wanted.owner + '\n');
}

} // namespace caucus::files
