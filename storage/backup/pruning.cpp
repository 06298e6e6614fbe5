// Prunes backups without locks, and without relying on clocks.
//
// A backup's number is that of the previous backup (its parent) plus 1. It
// references only its parent's objects and new objects, whose names start with
// its own number. The manifest that sorts last defines which backups exist.
//
// Once manifest N exists, a concurrent backup can sort last only if its number
// is at least N, so its parent's is at least N - 1. Pruning therefore keeps
// everything numbered N or higher, and everything that manifests N - 1 and N
// retain. A slower writer leaves an unreferenced manifest, which the next
// pruning deletes. A full backup in the background outlasts many backups, so
// pruning also keeps the objects whose number a `pending_full` names.
#include "storage/backup/pruning.hpp"

#include "model/limits.hpp"
#include "model/limits/backups.hpp"
#include "storage/files/directory_store.hpp"
#include "support/memory_guard.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <cstdlib>
#include <set>

namespace caucus::backups {

path_set find_used(repository& target, shard_id shard,
                   const object_list& indexes,
                   std::set<std::uint64_t>* pending) {
  path_set used;
  const auto use = [&](const object_list& objects) {
    for (const auto& object : objects)
      if (used.insert(path_of(shard, object)).second)
        check_growth(used);
  };
  // Some backup objects are lists of other objects. Track the visited lists
  // separately from `used`, because an uploaded file may have the same content,
  // and thus the same name, as a list.
  std::set<object_ref> opened{object_ref{}};
  const auto is_new
    = [&](const object_ref& list) { return opened.insert(list).second; };
  for (const auto& object : indexes) {
    if (!is_new(object))
      continue;
    const auto index = target.load<shard_index>(shard, object);
    if (index.pending && pending != nullptr)
      pending->insert(index.pending->number);
    use(index.log);
    for (const auto& list : index.log_lists)
      if (is_new(list))
        use(target.load<object_list>(shard, list));
    if (is_new(index.rows))
      use(target.load<object_list>(shard, index.rows));
    if (is_new(index.files))
      target.for_each_file(shard, index.files,
                           [&](const stored_file& file) { use(file.pieces); });
    for (const auto& file : index.new_files)
      use(file.pieces);
  }
  use({std::next(opened.begin()), opened.end()});
  return used;
}

namespace {

constexpr const char* pin_prefix = "pin-";

/// Returns the name of the backup that `pin` protects, unless it has expired.
std::optional<std::string> read_pin(std::string_view pin, unix_ms now) {
  (void)take_part(pin, '-');
  const auto since = parse_number<unix_ms>(take_part(pin, '-')).value_or(0);
  if (std::abs(now - since) >= in_ms(limits::backup_pin_time))
    return std::nullopt;
  return std::string{pin};
}

struct pruning {
  repository& target;
  std::uint64_t number;
  const std::function<void()>& on_progress;

  /// Loads a backup's manifest. Returns an empty one if it is corrupt. Throws
  /// if it is missing, because a newer pruning run has then made our list of
  /// backups stale.
  manifest load_manifest(const std::string& name) const {
    on_progress();
    try {
      return target.load<manifest>(manifests_directory + name);
    } catch (const damage& found) {
      if (found.is_missing)
        throw;
      return {};
    }
  }

  /// Deletes older objects that are not in `used`, and whose number is not in
  /// `pending`. Returns the paths in `used` that do not exist.
  path_set remove_unused(const std::string& directory, path_set used,
                         bool sweeps_versions,
                         const std::set<std::uint64_t>& pending = {}) const {
    const auto is_expired = [&](const std::string& name) {
      const auto sender = leading_number(name);
      return sender != 0 && sender < number && !pending.contains(sender);
    };
    // The old version of a used object that is missing may be its last copy.
    if (sweeps_versions)
      target.sweep_versions(directory, [&](const std::string& name) {
        on_progress();
        return !used.contains(directory + name)
               && (is_expired(name) || leading_number(name) == 0);
      });
    for (const auto& place :
         {directory, directory + files::unfinished_directory + '/'})
      for (const auto& name : target.list(place)) {
        on_progress();
        if (used.erase(place + name) == 0 && is_expired(name))
          target.remove(place + name);
      }
    return used;
  }

  /// Corruption in one shard must not stop garbage collection in the others.
  void collect_garbage(const std::vector<object_list>& kept) const {
    std::optional<damage> last_damage;
    const auto note = [&](const damage& found) {
      target.record_damage(found);
      last_damage = found;
    };
    for (std::uint16_t i = 0; i < limits::raft_group_count; ++i)
      try {
        const shard_id shard{i};
        object_list indexes;
        for (const auto& shards : kept)
          if (!shards.empty())
            indexes.push_back(shards.at(i));
        std::set<std::uint64_t> pending;
        auto used = find_used(target, shard, indexes, &pending);
        for (const auto& lost :
             remove_unused(directory_of(shard), std::move(used), true, pending))
          note({lost, true});
      } catch (const damage& found) {
        note(found);
      }
    if (last_damage)
      throw *last_damage;
  }

  /// Returns the paths of the pinned manifests, and deletes expired pins.
  path_set collect_pins(unix_ms now) const {
    path_set pinned;
    for (const auto& pin : target.list(manifests_directory, pin_prefix))
      if (const auto backup = read_pin(pin, now))
        pinned.insert(manifests_directory + *backup);
      else
        target.remove(manifests_directory + pin);
    return pinned;
  }

  [[nodiscard]] bool is_overtaken(const std::vector<std::string>& names) const {
    return names.empty() || leading_number(names.back()) != number;
  }

  void run(const manifest& newest, const policy& rules) const {
    const auto names = target.list_manifests();
    if (is_overtaken(names))
      return;
    constexpr auto day = in_ms(std::chrono::days{1});
    bool collects_garbage = number % rules.keep == 0;
    auto used = collect_pins(newest.began_ms());
    for (const auto& name : names) {
      if (leading_number(name) + 1 < number)
        continue;
      const auto root = load_manifest(name);
      for (const auto& backup : root.kept)
        used.insert(manifests_directory + backup.name);
      if (!root.kept.empty()
          && root.began_ms() / day != newest.began_ms() / day)
        collects_garbage = true;
    }
    if (!used.contains(manifests_directory + newest.name()))
      throw damage{newest.name(), false};
    if (!collects_garbage) {
      remove_unused(manifests_directory, used, false);
      return;
    }
    std::vector<object_list> kept;
    for (const auto& name : names)
      if (used.contains(manifests_directory + name))
        kept.push_back(load_manifest(name).shards);
    target.sweep_all_versions([&] {
      remove_unused(manifests_directory, used, true);
      collect_garbage(kept);
    });
  }
};

} // namespace

void prune(repository& target, const manifest& newest, const policy& rules,
           const std::function<void()>& on_progress) {
  const pruning work{target, leading_number(newest.name()), on_progress};
  try {
    work.run(newest, rules);
  } catch (const damage&) {
    if (!work.is_overtaken(target.list_manifests()))
      throw;
  }
}

backup_pin::backup_pin(repository& target, const std::string& backup,
                       unix_ms now)
  : target_(target), path_(std::string{manifests_directory} + pin_prefix
                           + std::to_string(now) + '-' + backup) {
  target_.write(path_, "");
}

backup_pin::~backup_pin() {
  try {
    target_.remove(path_);
  } catch (const std::exception&) {
    // Pruning deletes the pin when it has expired.
  }
}

bool is_pinned(repository& target, unix_ms now) {
  return std::ranges::any_of(
    target.list(manifests_directory, pin_prefix),
    [now](const auto& pin) { return read_pin(pin, now).has_value(); });
}

void check_objects(repository& target, shard_id shard,
                   const object_ref& index) {
  auto used = find_used(target, shard, {index});
  for (const auto& name : target.list(directory_of(shard)))
    used.erase(directory_of(shard) + name);
  if (!used.empty())
    throw damage{*used.begin(), true};
}

void read_back(repository& target, shard_id shard, const object_ref& index,
               std::uint64_t turn) {
  const auto used = find_used(target, shard, {index});
  if (used.empty())
    return;
  const auto first = stable_hash(std::to_string(turn)) / 2 % used.size();
  auto path = std::next(used.begin(), static_cast<std::ptrdiff_t>(first));
  const auto count = std::min(used.size(), limits::backup_read_back_objects);
  for (std::size_t i = 0, bytes = 0;
       i < count && bytes < limits::backup_read_back_bytes; ++i) {
    bytes += target.read(*path).size();
    if (++path == used.end())
      path = used.begin();
  }
}

} // namespace caucus::backups
