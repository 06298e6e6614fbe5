// Remembers damaged uploads.
#include "storage/files/damage_record.hpp"

#include "model/limits/file_checksums.hpp"

namespace caucus::files {

void damage_record::listen(listener on_change) {
  const std::lock_guard lock{mutex_};
  on_change_ = std::move(on_change);
  on_change_(copy_names());
}

void damage_record::add(const std::string& name, mono_ms recheck_at) {
  const std::lock_guard lock{mutex_};
  const bool is_new = !recheck_times_.contains(name);
  if (is_new && recheck_times_.size() >= limits::damaged_uploads_max)
    recheck_times_.erase(std::prev(recheck_times_.end()));
  recheck_times_[name] = recheck_at;
  if (is_new && on_change_)
    on_change_(copy_names());
}

void damage_record::forget(const std::string& name) {
  const std::lock_guard lock{mutex_};
  if (recheck_times_.erase(name) > 0 && on_change_)
    on_change_(copy_names());
}

std::optional<mono_ms>
damage_record::find_recheck_time(const std::string& name) const {
  const std::lock_guard lock{mutex_};
  const auto found = recheck_times_.find(name);
  if (found == recheck_times_.end())
    return std::nullopt;
  return found->second;
}

std::vector<std::string> damage_record::names() const {
  const std::lock_guard lock{mutex_};
  return copy_names();
}

std::vector<std::string> damage_record::copy_names() const {
  std::vector<std::string> all;
  all.reserve(recheck_times_.size());
  for (const auto& recorded : recheck_times_)
    all.push_back(recorded.first);
  return all;
}

} // namespace caucus::files
