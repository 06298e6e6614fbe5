// Routes each call to the right file store, and checks that this cluster still
// owns the store.
#include "storage/files/guarded_store.hpp"

#include "model/limits/file_store.hpp"
#include "storage/files/checksums.hpp"

#include <filesystem>

namespace caucus::files {

namespace {

result not_ready(const store_view& view) {
  if (!view.report.problem.empty())
    return failure(view.report.problem);
  return failure(view.why_off.empty()
                   ? "the file store is not ready on this node"
                   : view.why_off);
}

result check_ownership(const store_view& view) {
  if (view.stores.empty() || !view.stores.back().objects)
    return not_ready(view);
  const auto& [row, objects] = view.stores.back();
  marker found;
  if (auto read = read_marker(*objects, found); read.code == outcome::failed)
    return read;
  if (found != marker{row.id, view.owner})
    return failure(objects->url()
                   + ": this cluster does not own this file store");
  return {};
}

/// Checks that this cluster owns the file store, both before and after the
/// write. The second check proves that the write finished before any migration
/// started listing the files.
template <class Change>
result change_if_owned(const store_view& view, Change change) {
  auto step = check_ownership(view);
  if (step.ok())
    step = change(*view.stores.back().objects);
  return step.ok() ? check_ownership(view) : step;
}

} // namespace

result guarded_store::put(const std::string& name, const local_file& source) {
  const auto now = checked_view();
  if (!now->is_confirmed || !now->why_off.empty())
    return not_ready(*now);
  const std::filesystem::path path{source.path};
  const auto directory = open_directory(path.parent_path());
  file_verifier verifier{name, make_reader(*directory, path.filename())};
  // A migration also moves a damaged file, whose hash differs from its name.
  if (name.starts_with(source.sha256))
    if (auto verified = verifier.finish(); !verified.ok())
      return verified.code == outcome::failed ? verified
                                              : damaged_object(source.path);
  const auto checksums = now->stores_checksums ? verifier.checksums() : "";
  return change_if_owned(*now, [&](object_store& objects) {
    auto stored = objects.put(name, source);
    return stored.ok() && !checksums.empty()
             ? objects.write(checksums_prefix + name, checksums)
             : stored;
  });
}

void guarded_store::save_checksums(const std::string& name,
                                   const std::string& checksums) {
  const auto now = view();
  if (checksums.empty() || !now->stores_checksums || now->stores.size() != 1)
    return;
  const auto own_name = checksums_prefix + name;
  if (read(own_name, 0, checksums.size() + 1).bytes == checksums)
    return;
  (void)change_if_owned(*now, [&](object_store& objects) {
    auto written = objects.write(own_name, checksums);
    // `remove` deletes in the opposite order, so the checksums cannot outlive
    // a file that is being deleted.
    return objects.read(name, 0, 1).code == outcome::missing
             ? objects.remove(own_name)
             : written;
  });
}

result guarded_store::read(const std::string& name, std::uint64_t offset,
                           std::size_t length) {
  const auto now = view()->stores.empty() ? checked_view() : view();
  result worst{outcome::missing};
  // Try the oldest file store first. A migration copies a file before deleting
  // it, so this order cannot miss a file that is being moved.
  for (const auto& store : now->stores) {
    auto found = store.objects ? store.objects->read(name, offset, length)
                               : not_ready(*now);
    if (found.ok())
      return found;
    if (found.code == outcome::failed)
      worst = std::move(found);
  }
  if (worst.code == outcome::failed)
    return worst;
  // Report `missing` only if this cluster still owns the file store; otherwise
  // the file may have moved.
  auto owned = check_ownership(*now);
  return owned.ok() ? worst : owned;
}

result guarded_store::remove(const std::string& name) {
  const auto now = checked_view();
  if (now->stores.size() > 1)
    return failure(
      "files cannot be deleted until the file migration has finished");
  // Delete only from a file store that is local, or proven to be the one that
  // the other nodes use. If this node sees a mere copy, the file would stay in
  // the real store for ever.
  const bool is_local = !now->stores.empty() && now->stores[0].row.is_local();
  if (!is_local && (!now->is_confirmed || !now->why_off.empty()))
    return not_ready(*now);
  auto removed = change_if_owned(*now, [&](object_store& objects) {
    auto step = objects.remove(name);
    return step.ok() ? objects.remove(checksums_prefix + name) : step;
  });
  if (removed.ok())
    damage_.forget(name);
  return removed;
}

expected<void> guarded_store::check_uploads_enabled() const {
  if (const auto now = view(); !now->why_off.empty())
    return unexpected{now->why_off};
  return {};
}

std::shared_ptr<const store_view> guarded_store::view() const {
  const std::lock_guard lock{mutex_};
  return view_;
}

std::optional<store_report> guarded_store::report() const {
  const auto now = view();
  return now->report == store_report{} ? std::nullopt
                                       : std::optional{now->report};
}

void guarded_store::publish(store_view view) {
  const std::lock_guard lock{mutex_};
  view_ = std::make_shared<const store_view>(std::move(view));
  published_.notify_all();
}

std::shared_ptr<const store_view> guarded_store::checked_view() const {
  std::unique_lock lock{mutex_};
  published_.wait_for(lock, limits::store_check_wait, [this] {
    return view_->is_confirmed || !view_->why_off.empty()
           || !view_->report.problem.empty();
  });
  return view_;
}

} // namespace caucus::files
