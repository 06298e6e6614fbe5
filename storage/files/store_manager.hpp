// Locates the cluster's file store, checks that all nodes share it, and
// migrates files between stores. See
// docs/internals/decisions/0061-file-storage.md.
#pragma once

#include "storage/files/guarded_store.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>

namespace caucus::files {

struct manager_options {
  node_id self;
  cluster_id cluster;
  std::string local_path;   // the `files` subdirectory of the data directory
  std::string option_url{}; // `--files`, after `complete_url`; may be empty
  /// Decrypts a stored S3 secret key. Returns nullopt on failure.
  std::function<std::optional<std::string>(std::string_view)> decrypt{};
  outbound_proxy proxy{};
};

/// The cluster state that `store_manager` needs.
struct cluster_facts {
  store_layout layout{};
  std::set<node_id> others{}; // all other nodes that are not removed
  /// The file store status of the other live nodes. Unset if the control
  /// group's leader, which collects the status, did not respond.
  std::optional<std::map<node_id, store_report>> reports{};
  bool leads = false;            // this node leads the control group
  bool stores_checksums = false; // see `store_view`
};

/// Blocking, and not thread safe. The class only proposes changes to the layout
/// (the cluster's list of file stores). The caller commits a new layout,
/// provided that the old layout is still current.
class store_manager {
public:
  store_manager(manager_options options, std::shared_ptr<guarded_store> store,
                const std::atomic<bool>& stopping);

  /// Checks the file stores, migrates files for about limits::store_move_slice,
  /// and publishes the result to `guarded_store`. Returns the list of file
  /// stores that the cluster should have.
  [[nodiscard]] store_layout step(const cluster_facts& facts);

  /// Marks the target of a file migration as owned by this cluster, and adds it
  /// to `layout`, the cluster's list of file stores.
  result prepare_move(const move_files& request, store_layout& layout);

  /// Whether the last `step` found that all nodes agree on the file store, and
  /// that no work is left.
  [[nodiscard]] bool is_settled() const noexcept { return is_settled_; }

private:
  [[nodiscard]] object_store_ptr open(const store_access& access) const;
  [[nodiscard]] std::vector<object_store_ptr>
  candidates(const store_row& row) const;
  result find(found_store& store, marker& found) const;

  /// Resets `view_` if the cluster's list of file stores has changed.
  void follow(const cluster_facts& facts);
  void check(const cluster_facts& facts);
  void check_last(const result& read, const marker& found);
  /// Both functions return whether the nodes are proven to share the current
  /// file store.
  bool compare_with(node_id node, const store_report& theirs);
  bool compare_all(const cluster_facts& facts);
  void turn_off(std::string why_off, std::string problem);
  /// If `step` failed, records its error in this node's status report.
  void note(const result& step);

  [[nodiscard]] bool inherit_local_store(const cluster_facts& facts,
                                         store_layout& layout);
  void choose_store(const cluster_facts& facts, store_layout& layout);
  [[nodiscard]] bool is_mover(const cluster_facts& facts) const;
  void advance_move(const cluster_facts& facts, store_layout& layout);
  result move_batch(const found_store& from, bool& is_empty);
  result copy_to_last(const std::string& name, const std::string& path);

  manager_options options_;
  std::shared_ptr<guarded_store> store_;
  const std::atomic<bool>& stopping_;
  store_layout layout_; // the list of file stores that `view_` describes
  store_view view_;
  /// The random values that other nodes wrote to the current file store and
  /// this node has read back, which proves that the store is shared.
  std::map<node_id, std::string> probes_;
  /// The id of the file store that was in `local_path` at startup, or empty.
  std::optional<std::string> local_id_;
  bool is_settled_ = false;
};

} // namespace caucus::files
