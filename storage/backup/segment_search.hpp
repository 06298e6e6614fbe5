// Rebuilds a damaged list of log segments from the segments themselves.
#pragma once

#include "storage/backup/format.hpp"

#include <functional>
#include <string_view>

namespace caucus::backups {

/// An object that may be in the list.
struct found_segment {
  object_ref object{};
  log_index first{};
  log_index last{};
};

/// Returns nullopt unless `bytes` is a log segment.
[[nodiscard]] std::optional<found_segment>
inspect_segment(object_ref object, std::string_view bytes);

/// Searches for the list that `is_wanted` accepts. `found` may include segments
/// of other lists, of abandoned backups, and from before a rollback. Gives up
/// after a fixed amount of work.
[[nodiscard]] std::optional<object_list>
search_segment_list(std::vector<found_segment> found,
                    const std::function<bool(const object_list&)>& is_wanted);

} // namespace caucus::backups
