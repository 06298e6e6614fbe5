// Copies the stores of all nodes when an operator asks for a backup.
#pragma once

#include "actors/services.hpp"

#include <caf/all.hpp>

#include <functional>

namespace caucus {

struct backup_deps {
  services_ptr world;
  /// Copies this node's store into a new folder. Blocks. Answers empty, or an
  /// error text for people; after an error nothing is left of the folder.
  std::function<std::string(const std::string&)> copy;
};

/// Copies this node's store, and asks the other nodes to copy theirs.
///
/// Lives as long as the node, on its own thread, because copying blocks.
class backup_state {
public:
  static inline const char* name = "backup";

  backup_state(backup_actor::pointer self, backup_deps deps);
  backup_actor::behavior_type make_behavior();

  /// The folder inside `dir` that gets the copy of `node`.
  [[nodiscard]] static std::string folder_of(const std::string& dir,
                                             node_id node);

private:
  using groups = std::vector<cluster::group_copy>;
  using seen = std::vector<replica_status>;
  using copied = std::function<void(caf::expected<store_copy>)>;
  struct gathering;

  void copy(const std::string& dir, copied then);
  void read_statuses(std::function<void(seen)> then);
  [[nodiscard]] static groups groups_of(const seen& before, const seen& after);
  caf::result<backup_report> on_back_up(const back_up& request);
  void ask_others(const std::shared_ptr<gathering>& job);
  void finish(gathering& job, node_id node, caf::expected<store_copy> copy);

  backup_actor::pointer self_;
  backup_deps deps_;
  bool busy_ = false; // a backup of all nodes is being made
};

using backup_impl = backup_actor::stateful_impl<backup_state>;

} // namespace caucus
