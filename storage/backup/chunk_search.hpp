// Rebuilds a full backup's damaged list of chunks from the chunks themselves.
#pragma once

#include "storage/backup/format.hpp"

#include <functional>
#include <string_view>

namespace caucus::backups {

/// An object that may be a chunk of the full backup.
struct found_chunk {
  object_ref object{};
  std::string first_key{};
  std::string last_key{};
};

/// Returns nullopt unless `bytes` consists of intact rows in key order.
[[nodiscard]] std::optional<found_chunk> inspect_chunk(object_ref object,
                                                       std::string_view bytes);

/// Searches for the list that `is_wanted` accepts. `found` may include chunks
/// of earlier and of abandoned full backups. Gives up after a fixed number of
/// tries.
[[nodiscard]] std::optional<object_list>
search_chunk_list(std::vector<found_chunk> found,
                  const std::function<bool(const object_list&)>& is_wanted);

} // namespace caucus::backups
