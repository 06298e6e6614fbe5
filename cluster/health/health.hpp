// Evaluates cluster health for monitoring and for `caucus admin status`.
#pragma once

#include "cluster/health/node_problem.hpp"
#include "cluster/health/voters.hpp"
#include "model/conversations/message.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace caucus::cluster {

enum class health_level : std::uint8_t {
  ok,
  warning,  // all users can send, but an operator should investigate
  critical, // some users cannot send, or a duplicate cluster exists
  last = critical,
};

[[nodiscard]] constexpr std::string_view
to_string(health_level level) noexcept {
  return name_in({"ok", "warning", "critical"}, level);
}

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
};

struct health_facts {
  std::vector<node_condition> nodes{}; // excludes removed nodes
  group_conditions groups{};
  bool has_controller = true;
  std::size_t unsettled = 0;            // Raft groups that are being rebalanced
  std::chrono::seconds replace_after{}; // 0 if self-healing is paused
  /// Uploads are enabled, but there is no shared file store.
  bool lacks_shared_files = false;
  bool lacks_backups = false; // this node has no --backup-to on another disk
  std::vector<std::string> settings_problems{}; // human-readable
  std::vector<node_problem> settings_warnings{};
};

/// Fault tolerance: how many more nodes or zones can fail, in the worst case,
/// while every Raft group keeps a quorum of ready voters.
struct failure_margin {
  std::uint32_t nodes = 0;
  std::optional<std::uint32_t> zones{}; // empty if no node has a zone
};

struct health_report {
  health_level level = health_level::ok;
  failure_margin survives{};
  // The remaining fields are human-readable text.
  std::string summary{};               // `survives` in words
  std::vector<std::string> problems{}; // most severe first
  std::vector<std::string> advice{};   // remedies, in the order of `problems`
};

[[nodiscard]] health_report evaluate_health(const health_facts& facts);

} // namespace caucus::cluster
