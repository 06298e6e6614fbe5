// Keeps the long block lists of one shard's recent users in memory.
#pragma once

#include "model/ids.hpp"
#include "model/limits/preferences.hpp"

#include <algorithm>
#include <deque>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::storage {

/// Both lists are sorted.
struct block_lists {
  std::vector<user_id> blocked{};
  std::vector<user_id> blockers{}; // at most limits::skipped_blockers_max
};

/// The name of a user's block lists in the shard's `change_filter`. No id has a
/// space, so other changes of that user do not count.
inline std::string block_lists_name(std::string_view user) {
  return std::string{user} + ' ';
}

/// A FIFO cache. Thread safe.
class block_list_cache {
public:
  struct entry {
    user_id user{};
    log_index read_at{}; // the lists reflect the shard up to this index
    std::shared_ptr<const block_lists> lists{};
  };

  /// Returns an empty entry on a miss.
  [[nodiscard]] entry find(const user_id& user) const {
    const std::lock_guard lock{mutex_};
    const auto found = std::ranges::find(entries_, user, &entry::user);
    return found == entries_.end() ? entry{} : *found;
  }

  void store(entry added) {
    if (added.lists->blocked.size() + added.lists->blockers.size()
        < limits::cached_blocks_min)
      return;
    const std::lock_guard lock{mutex_};
    std::erase_if(entries_,
                  [&](const entry& old) { return old.user == added.user; });
    entries_.push_back(std::move(added));
    if (entries_.size() > limits::cached_block_lists_max)
      entries_.pop_front();
  }

  void clear() {
    const std::lock_guard lock{mutex_};
    entries_.clear();
  }

private:
  mutable std::mutex mutex_;
  std::deque<entry> entries_;
};

} // namespace caucus::storage
