// Evaluates cluster health for monitoring and for `caucus admin status`.
#pragma once

#include "cluster/health/checks.hpp"
#include "cluster/health/voters.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace caucus::cluster {

struct node_condition {
  node_id node{};
  std::string zone{}; // if empty, the node counts as its own zone
  bool is_up = true;
  bool is_draining = false;
  bool is_superseded = false; // a new node has joined at its address
  bool has_low_disk = false;
  std::string host{}; // the node's address, for display
  std::string files_problem{};
  /// Address of another cluster with the same name, if the node found one.
  std::string other_cluster{};
  std::string backup_problem{};
  std::vector<node_problem> problems{};
  bool has_reported = true; // otherwise its `problems` are unknown
  /// Known from the node's link, so also without a controller.
  bool has_damaged_data = false;
  bool holds_uploads = false; // its data directory has a file store
  /// The other nodes cannot find a file store that should be shared.
  bool sees_store_alone = false;
  backup_place backups = backup_place::none;
};

struct health_facts {
  std::vector<node_condition> nodes{}; // excludes removed nodes
  group_conditions groups{};
  bool has_controller = true;
  std::size_t unsettled = 0;            // Raft groups that are being rebalanced
  std::chrono::seconds replace_after{}; // 0 if self-healing is paused
  /// Uploads are enabled, but there is no file store, or only one in a node's
  /// data directory.
  bool lacks_file_store = false;
  bool has_local_file_store = false;
  bool lacks_backups = false; // this node has no --backup-to on another disk
  std::vector<node_problem> settings_problems{};

  /// Returns null if the node is removed or unknown.
  [[nodiscard]] const node_condition* find_node(node_id node) const;

  /// Returns `groups`, with `is_discounted` set from the nodes' problems.
  [[nodiscard]] group_conditions discount_voters() const;
};

/// Fault tolerance: how many more nodes or zones can fail, in the worst case,
/// while every Raft group keeps a quorum of ready voters.
struct failure_margin {
  std::uint32_t nodes = 0;
  std::optional<std::uint32_t> zones{}; // empty if no node has a zone
};

struct failing_check {
  std::string_view name;
  health_level severity{};
  std::optional<node_id> node{}; // empty if it concerns the whole cluster

  auto operator<=>(const failing_check&) const = default;
};

struct health_report {
  health_level level = health_level::ok;
  failure_margin survives{};
  std::set<failing_check> checks{};
  // The remaining fields are human-readable text.
  std::string summary{};               // `survives` in words
  std::vector<std::string> problems{}; // most severe first
  std::vector<std::string> advice{};   // steps, in the order to take them
};

[[nodiscard]] health_report evaluate_health(const health_facts& facts);

} // namespace caucus::cluster
