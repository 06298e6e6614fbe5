// Pages through a bucket's deleted objects.
#include "storage/files/version_sweep.hpp"

#include "model/limits/buckets.hpp"

#include <algorithm>

namespace caucus::files {

result version_sweep::list_next_page() {
  names_.clear();
  page_refusals_ = 0;
  auto listed = store_->list_deleted(directory_, cursor_, names_);
  has_more_ = !listed.ok() || !cursor_.key.empty();
  std::ranges::reverse(names_);
  return listed;
}

std::optional<std::string> version_sweep::take_name() {
  if (names_.empty() || page_refusals_ >= limits::version_refusals_per_page)
    return std::nullopt;
  auto name = std::move(names_.back());
  names_.pop_back();
  return name;
}

result version_sweep::remove(const std::string& name) {
  const auto before = store_->kept().get().refusals;
  auto removed = store_->remove_old_versions(directory_ + name);
  if (store_->kept().get().refusals != before)
    ++page_refusals_;
  return removed;
}

result version_sweep::run(const object_filter& is_unused) {
  while (has_more_pages()) {
    if (auto listed = list_next_page(); !listed.ok())
      return listed;
    while (const auto name = take_name())
      if (is_unused(*name))
        if (auto removed = remove(*name); !removed.ok())
          return removed;
  }
  return {};
}

void finish_sweep(object_store& store, std::uint64_t refusals_at_start) {
  store.kept().update([refusals_at_start](kept_versions& state) {
    state.is_swept = true;
    state.sweep_problem.clear();
    if (state.refusals == refusals_at_start)
      state.cause.clear();
  });
}

} // namespace caucus::files
