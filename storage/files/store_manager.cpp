// Locates the cluster's file store, checks that all nodes share it, and
// migrates files between stores.
#include "storage/files/store_manager.hpp"

#include "model/limits/file_store.hpp"
#include "storage/files/checksums.hpp"
#include "storage/files/data_directory_search.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/files/store_url.hpp"
#include "support/expected.hpp"
#include "support/text.hpp"

#include <algorithm>
#include <filesystem>

namespace caucus::files {

namespace {

constexpr const char* off_without_store
  = "this cluster has no file store: an operator must configure a bucket or a "
    "shared directory (--files)";
constexpr const char* off_while_different
  = "the nodes of this cluster do not see the same file store";
constexpr const char* off_while_foreign
  = "the file store belongs to another cluster";

std::string foreign_problem(const std::string& url) {
  return url
         + " belongs to another cluster. If that cluster no longer exists, "
           "run: caucus admin files move --take-over '"
         + url + "'";
}

std::string probe_name(node_id node) {
  return "caucus-node-" + std::to_string(node.value());
}

bool has_seen(const store_report& report, const std::string& id) {
  return std::ranges::count(report.seen, id) > 0;
}

/// Deletes a migrated directory's temporary files and block checksums, which
/// hold or describe user data.
void remove_leftovers(object_store& directory) {
  std::vector<std::string> names{unfinished_directory};
  (void)directory.list({}, checksums_prefix, names);
  std::error_code ignored;
  for (const auto& name : names)
    std::filesystem::remove_all(directory.url() + '/' + name, ignored);
}

/// Whether `url` is in a cluster's part of a backup destination, `cluster-ID`,
/// which is deleted when its backups expire. Only the name tells, because a
/// cluster may not have written there yet. Its id is a random 64-bit number.
bool is_inside_backups(const std::string& url) {
  constexpr std::string_view prefix = "cluster-";
  constexpr std::size_t digits_min = 12;
  std::error_code error;
  const auto path = is_bucket(url)
                      ? std::filesystem::path{url.substr(0, url.find('?'))}
                      : std::filesystem::weakly_canonical(url, error);
  return std::any_of(path.begin(), path.end(), [&](const auto& part) {
    const std::string name = part.string();
    return name.starts_with(prefix) && name.size() >= prefix.size() + digits_min
           && parse_number<std::uint64_t>(name.substr(prefix.size()), 16);
  });
}

/// Fails if the cluster cannot migrate its uploads to the file store whose
/// ownership marker is `found`.
expected<void> validate_move(const move_files& request,
                             const store_layout& layout, const marker& found,
                             const std::string& owner) {
  const auto& url = request.to.url;
  const auto known = std::ranges::find(layout, found.id, &store_row::id);
  const bool is_last = !layout.empty() && known == layout.end() - 1;
  if (found.owner == no_owner || (known != layout.end() && !is_last))
    return unexpected{
      url + " is a backup or a previous file store: choose an empty location"};
  if (found.owner != owner && !request.takes_over)
    return unexpected{foreign_problem(url)};
  if (is_last && known->access.url != url && !request.takes_over)
    return unexpected{
      url
      + " is the current file store under another URL, or a copy of it. "
        "If it contains all files, add --take-over"};
  // A store that is already in use stays usable, so that it can be migrated.
  const bool is_in_use = is_last && known->access.url == url;
  if (!is_in_use && is_inside_backups(url))
    return unexpected{url
                      + " would be deleted with a cluster's expired backups: "
                        "choose a location outside the backup destination"};
  if (const auto data = find_enclosing_data_directory(url); data && !is_in_use)
    return unexpected{url + " would be deleted with the data directory "
                      + data->string()
                      + ": choose a bucket, or a shared directory outside all "
                        "data directories"};
  if (is_last || layout.empty())
    return {};
  if (is_bucket(layout.back().access.url))
    return unexpected{
      "files can be migrated only from a directory, but the current file "
      "store is a bucket"};
  if (layout.size() >= limits::stores_max)
    return unexpected{
      "too many file migrations are in progress; wait for them to finish"};
  return {};
}

} // namespace

store_manager::store_manager(manager_options options,
                             std::shared_ptr<guarded_store> store,
                             const std::atomic<bool>& stopping)
  : options_(std::move(options)), store_(std::move(store)),
    stopping_(stopping) {
  view_.owner = std::to_string(options_.cluster.value());
}

store_layout store_manager::step(const cluster_facts& facts) {
  view_.stores_checksums = facts.stores_checksums;
  follow(facts);
  check(facts);
  const bool is_shared = !layout_.empty() && !layout_.back().is_local();
  const bool all_agree = !is_shared || compare_all(facts);
  view_.is_confirmed
    = !view_.report.probe.empty() && (facts.others.empty() || !probes_.empty());
  auto wanted = layout_;
  const bool inherits = inherit_local_store(facts, wanted);
  if (!inherits && !is_shared)
    choose_store(facts, wanted);
  else if (!inherits && layout_.size() > 1 && all_agree)
    advance_move(facts, wanted);
  is_settled_ = facts.reports && all_agree && layout_.size() <= 1
                && wanted == layout_ && view_.report.problem.empty();
  store_->publish(view_);
  return wanted;
}

// -- locating and opening the file stores -------------------------------------

object_store_ptr store_manager::open(const store_access& access) const {
  if (!is_bucket(access.url))
    return open_directory(access.url);
  // After a restore without token.key, the stored S3 secret cannot be
  // decrypted. Fall back to the credentials in the environment.
  const auto secret
    = access.key_id.empty() ? std::nullopt : options_.decrypt(access.secret);
  return open_bucket(secret ? store_access{access.url, access.key_id, *secret}
                            : store_access{access.url},
                     stopping_, options_.proxy);
}

/// Returns the locations to try for a file store. `--files` comes first,
/// because this node may reach the store through a different path or URL.
std::vector<object_store_ptr>
store_manager::candidates(const store_row& row) const {
  if (row.is_local())
    return row.node == options_.self
             ? std::vector{open_directory(options_.local_path)}
             : std::vector<object_store_ptr>{};
  const auto& url = options_.option_url;
  if (url.empty() || url == row.access.url)
    return {open(row.access)};
  return {open({url, row.access.key_id, row.access.secret}), open(row.access)};
}

/// Locates the file store by its marker file, preferring a location that this
/// cluster owns. Returns `missing` if there is none.
result store_manager::find(found_store& store, marker& found) const {
  result best{outcome::missing};
  for (const auto& objects :
       store.objects ? std::vector{store.objects} : candidates(store.row)) {
    marker seen;
    auto read = read_marker(*objects, seen);
    if (store.row.is_local() && read.code != outcome::failed
        && seen.id != store.row.id) { // a new or restored data directory
      seen = {store.row.id, view_.owner};
      read = write_marker(*objects, seen);
    }
    if (read.ok() && seen.id != store.row.id)
      read.code = outcome::missing;
    if (best.ok() && (!read.ok() || seen.owner != view_.owner))
      continue;
    best = std::move(read);
    found = seen;
    if (best.ok())
      store.objects = objects;
    if (best.ok() && seen.owner == view_.owner)
      break;
  }
  return best;
}

void store_manager::follow(const cluster_facts& facts) {
  if (facts.layout == layout_)
    return;
  if (layout_.empty() || facts.layout.empty()
      || layout_.back() != facts.layout.back()) {
    view_.report = {};
    probes_.clear();
  }
  layout_ = facts.layout;
  view_.stores.clear();
  for (const auto& row : layout_) {
    view_.stores.push_back({row});
    view_.report.store = row.id;
  }
}

// -- checking that the file stores are usable ---------------------------------

void store_manager::check(const cluster_facts& facts) {
  view_.why_off.clear();
  view_.report.problem.clear();
  view_.report.seen.clear();
  view_.report.differs = false;
  for (auto& store : view_.stores) {
    if (store.row.is_local() && store.row.node != options_.self)
      continue;
    marker found;
    const auto read = find(store, found);
    if (read.ok())
      view_.report.seen.push_back(store.row.id);
    if (&store == &view_.stores.back())
      check_last(read, found);
  }
  const bool is_local_to_others
    = !layout_.empty() && layout_.back().is_local()
      && (!facts.others.empty() || layout_.back().node != options_.self);
  if (is_local_to_others
      || (layout_.empty() && !facts.others.empty()
          && options_.option_url.empty()))
    view_.why_off = off_without_store;
}

void store_manager::check_last(const result& read, const marker& found) {
  const auto& [row, objects] = view_.stores.back();
  if (read.code == outcome::failed)
    return note(read);
  if (!read.ok()) {
    view_.report.differs = true;
    view_.report.probe.clear(); // our probe file may have been lost too
    return turn_off(off_while_different, row.access.url + " has no file "
                                           + marker_name + " containing `"
                                           + row.id + ' ' + view_.owner
                                           + "`: check that it is mounted");
  }
  if (found.owner == no_owner) // our list of file stores is out of date
    return note(failure(objects->url()
                        + ": the files have been migrated to another store"));
  if (found.owner != view_.owner)
    return turn_off(off_while_foreign, foreign_problem(objects->url()));
  if (!view_.report.probe.empty())
    return;
  const auto probe = random_hex();
  const auto written = objects->write(probe_name(options_.self), probe);
  note(written);
  if (written.ok())
    view_.report.probe = probe;
}

/// Reads the test file (probe) that the other node wrote, to verify that both
/// nodes share one file store. The store's id marker is not enough, because a
/// copy of the store has it too.
bool store_manager::compare_with(node_id node, const store_report& theirs) {
  if (theirs.store != view_.report.store)
    return false;
  if (theirs.differs)
    view_.why_off = off_while_different;
  if (theirs.probe.empty() || !view_.report.problem.empty())
    return false;
  if (const auto known = probes_.find(node);
      known != probes_.end() && known->second == theirs.probe)
    return !theirs.differs;
  auto& objects = *view_.stores.back().objects;
  const auto read
    = objects.read(probe_name(node), 0, view_.report.probe.size());
  if (read.code == outcome::failed) {
    note(read);
  } else if (read.bytes == theirs.probe) {
    probes_[node] = theirs.probe;
    return !theirs.differs;
  } else {
    probes_.erase(node);
    view_.report.differs = true;
    turn_off(off_while_different,
             objects.url() + " does not contain the test file that node "
               + std::to_string(node.value())
               + " wrote: check that all nodes share the same storage");
  }
  return false;
}

bool store_manager::compare_all(const cluster_facts& facts) {
  if (!facts.reports)
    return false;
  bool all_agree = facts.others.empty() || !facts.reports->empty();
  for (const auto& [node, report] : *facts.reports)
    all_agree = compare_with(node, report) && all_agree;
  return all_agree && view_.report.problem.empty();
}

void store_manager::turn_off(std::string why_off, std::string problem) {
  view_.why_off = std::move(why_off);
  view_.report.problem = std::move(problem);
}

void store_manager::note(const result& step) {
  if (!step.ok())
    view_.report.problem = step.problem;
}

// -- selecting which file stores the cluster uses -----------------------------

/// Takes over the local file store of a node that is down, if the operator has
/// moved it into this data directory. Looks only at startup, because a later
/// look could find a copy that is still in progress.
bool store_manager::inherit_local_store(const cluster_facts& facts,
                                        store_layout& layout) {
  if (!local_id_) {
    marker found;
    const auto read = read_marker(*open_directory(options_.local_path), found);
    if (read.code == outcome::failed) {
      note(read);
      return false;
    }
    local_id_ = read.ok() ? found.id : "";
  }
  const auto row = std::ranges::find(layout, *local_id_, &store_row::id);
  if (row == layout.end() || !row->is_local() || row->node == options_.self
      || !facts.reports || facts.reports->contains(row->node))
    return false;
  row->node = options_.self;
  return true;
}

/// `--files` selects the file store only until the cluster has a shared store,
/// so restarting with an outdated option cannot undo a migration.
void store_manager::choose_store(const cluster_facts& facts,
                                 store_layout& layout) {
  if (!facts.reports)
    return;
  const auto owner_node = layout.empty() ? options_.self : layout.back().node;
  if (owner_node != options_.self && !facts.others.contains(owner_node))
    layout.clear(); // the node that held the files was removed
  else if (layout.empty() ? !facts.leads : owner_node != options_.self)
    return;
  else if (!options_.option_url.empty())
    note(prepare_move({{options_.option_url}}, layout));
  else if (layout.empty() && facts.others.empty())
    layout.push_back({random_hex(), {}, options_.self});
  if (layout.empty() && !view_.report.problem.empty())
    view_.why_off
      = "the file store is unavailable: see the server log for details";
}

result store_manager::prepare_move(const move_files& request,
                                   store_layout& layout) {
  const auto target = open(request.to);
  marker found;
  auto read = read_marker(*target, found);
  if (read.code == outcome::failed)
    return read;
  if (found.id.empty()) {
    // Never write a new id marker at the location of a known file store. A
    // network share may just be unmounted, and a new marker would hide its
    // files.
    for (const auto& row : layout)
      if (row.access.url == request.to.url)
        return failure(row.access.url + " is missing its marker file "
                       + marker_name);
    found = {random_hex(), view_.owner};
  }
  if (const auto valid = validate_move(request, layout, found, view_.owner);
      !valid)
    return failure(valid.error());
  if (auto written = write_marker(*target, {found.id, view_.owner});
      !written.ok())
    return written;
  if (!layout.empty() && layout.back().id == found.id)
    layout.pop_back();
  layout.push_back({found.id, request.to});
  return {};
}

// -- migrating files between stores -------------------------------------------

/// The lowest-numbered node that can access the old directory migrates it. It
/// is harmless if two nodes migrate concurrently.
bool store_manager::is_mover(const cluster_facts& facts) const {
  const auto& id = layout_.front().id;
  return has_seen(view_.report, id)
         && std::ranges::none_of(*facts.reports, [&](const auto& other) {
              return other.first < options_.self && has_seen(other.second, id);
            });
}

void store_manager::advance_move(const cluster_facts& facts,
                                 store_layout& layout) {
  const auto& from = view_.stores.front();
  const auto& row = from.row;
  const auto sees_it
    = [&row](const auto& other) { return has_seen(other.second, row.id); };
  bool is_empty = false;
  if (is_mover(facts)) {
    // Publish the new file store state to `store_` first, because the migration
    // writes through `store_`. Keep reporting any earlier error until this
    // batch has finished.
    auto meanwhile = view_;
    meanwhile.report.problem = store_->view()->report.problem;
    store_->publish(std::move(meanwhile));
    note(move_batch(from, is_empty));
  } else if (row.is_local() && row.node != options_.self
             && !facts.others.contains(row.node)) {
    is_empty = true; // the node that held the files was removed
  } else if (std::ranges::none_of(*facts.reports, sees_it)) {
    note(failure(row.is_local()
                   ? "the file migration is waiting for node "
                       + std::to_string(row.node.value())
                   : "the file migration is blocked: no node can find "
                       + row.access.url + '/' + marker_name + " containing `"
                       + row.id + '`'));
  }
  if (is_empty)
    layout.erase(layout.begin());
}

/// Migrates one batch of files. The source directory's remaining files are the
/// only progress state, so a crash loses nothing.
result store_manager::move_batch(const found_store& from, bool& is_empty) {
  const auto& directory = from.objects->url();
  // Mark the old directory as owned by no cluster first, so that no node
  // acknowledges further uploads to it.
  auto step = write_marker(*from.objects, {from.row.id, no_owner});
  std::vector<std::string> names;
  if (step.ok())
    step = list_objects(directory, limits::store_move_batch, names);
  is_empty = step.ok() && names.empty();
  const auto until
    = std::chrono::steady_clock::now() + limits::store_move_slice;
  for (const auto& name : names) {
    step = copy_to_last(name, directory + '/' + name);
    if (step.ok())
      step = from.objects->remove(name);
    view_.report.moved += step.ok() ? 1U : 0U;
    if (!step.ok() || stopping_ || std::chrono::steady_clock::now() >= until)
      break;
  }
  if (is_empty)
    remove_leftovers(*from.objects);
  return step;
}

/// A damaged file is moved too, because it may be the only copy, and because
/// deletions wait for the migration. It never replaces an intact copy.
result store_manager::copy_to_last(const std::string& name,
                                   const std::string& path) {
  const auto file = measure_file(path);
  if (!file)
    return failure("cannot read " + path);
  if (const auto& target = view_.stores.back().objects;
      target && !name.starts_with(file->sha256)) {
    auto copy = file_verifier{name, make_reader(*target, name)}.finish();
    if (copy.ok() || copy.code == outcome::failed)
      return copy;
    store_->damage().add(name);
  }
  return store_->put(name, *file);
}

} // namespace caucus::files
