// Follows the Raft log backwards from each segment, the newest first. In that
// direction there is rarely a choice: an abandoned backup's segment begins
// where the right one does, but ends elsewhere.
#include "storage/backup/segment_search.hpp"

#include "model/limits/backups.hpp"
#include "support/codec.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace caucus::backups {

namespace {

/// The total length of the lists that one pass tries.
constexpr std::size_t segment_search_work_max = 10'000'000;
/// Before there were such lists, an index held any number of segments. They all
/// moved to its first list.
constexpr std::size_t first_segment_list_max = 4096;

class segment_list_search {
public:
  segment_list_search(std::vector<found_segment> found,
                      const std::function<bool(const object_list&)>& is_wanted)
    : found_(std::move(found)), is_wanted_(is_wanted) {
    std::ranges::sort(found_, std::greater{}, [](const found_segment& one) {
      return std::pair{one.object.number, one.last};
    });
    for (const auto& segment : found_)
      by_last_[segment.last].push_back(&segment);
  }

  std::optional<object_list> run() {
    for (const auto length_max :
         {limits::backup_inline_segments_max, first_segment_list_max}) {
      work_ = 0;
      for (const auto& segment : found_)
        if (try_prepending(segment, length_max))
          return list_;
    }
    return std::nullopt;
  }

private:
  /// Leaves `list_` unchanged, unless it finds the wanted one.
  bool try_prepending(const found_segment& segment, std::size_t length_max) {
    if (list_.size() == length_max || work_ > segment_search_work_max)
      return false;
    list_.insert(list_.begin(), segment.object);
    work_ += list_.size();
    if (is_wanted_(list_))
      return true;
    // Takes the nearest earlier segments, because the log may have a gap.
    if (const auto next = by_last_.lower_bound(segment.first);
        next != by_last_.begin())
      for (const auto* earlier : std::prev(next)->second)
        if (earlier->object.number <= segment.object.number
            && try_prepending(*earlier, length_max))
          return true;
    list_.erase(list_.begin());
    return false;
  }

  std::vector<found_segment> found_; // the newest first
  const std::function<bool(const object_list&)>& is_wanted_;
  std::map<log_index, std::vector<const found_segment*>> by_last_;
  object_list list_;
  std::size_t work_ = 0;
};

} // namespace

std::optional<found_segment> inspect_segment(object_ref object,
                                             std::string_view bytes) {
  log_segment segment;
  if (!from_bytes(bytes, segment) || segment.entries.empty())
    return std::nullopt;
  const auto first = segment.entries.front().index;
  const auto last = segment.entries.back().index;
  if (last < first)
    return std::nullopt;
  return found_segment{std::move(object), first, last};
}

std::optional<object_list>
search_segment_list(std::vector<found_segment> found,
                    const std::function<bool(const object_list&)>& is_wanted) {
  return segment_list_search{std::move(found), is_wanted}.run();
}

} // namespace caucus::backups
