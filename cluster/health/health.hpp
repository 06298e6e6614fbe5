// Judges how a cluster is, for monitors and for `caucus admin status`.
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
  warning,  // everybody can send, but an operator should look
  critical, // some people cannot send, or may be in another cluster
  last = critical,
};

[[nodiscard]] constexpr std::string_view
to_string(health_level level) noexcept {
  return name_in({"ok", "warning", "critical"}, level);
}

struct node_condition {
  node_id node{};
  std::string zone{}; // empty: it counts as a zone of its own
  bool is_up = true;
  bool is_draining = false;
  bool is_superseded = false; // a new node has joined at its address
  bool has_low_disk = false;
  std::string host{}; // its address, for people
  std::string files_problem{};
  std::string other_cluster{}; // where it has met one of the same name
  std::string backup_problem{};
  std::vector<node_problem> problems{};
};

struct health_facts {
  std::vector<node_condition> nodes{}; // without removed ones
  group_conditions groups{};
  bool has_controller = true;
  std::size_t unsettled = 0;            // groups, as the controller says
  std::chrono::seconds replace_after{}; // 0: healing is paused
  /// Uploads are allowed, but there is no store that several nodes could use.
  bool lacks_shared_files = false;
  bool lacks_backups = false; // this node has no --backup-to on another disk
  std::vector<std::string> settings_problems{}; // for people
};

/// How many more may fail now, whichever they are, while every group keeps a
/// majority of ready voters.
struct failure_margin {
  std::uint32_t nodes = 0;
  std::optional<std::uint32_t> zones{}; // empty: no node has a zone
};

struct health_report {
  health_level level = health_level::ok;
  failure_margin survives{};
  // For people:
  std::string summary{};               // `survives` in words
  std::vector<std::string> problems{}; // the worst first
  std::vector<std::string> advice{};   // what to do, in the same order
};

[[nodiscard]] health_report evaluate_health(const health_facts& facts);

} // namespace caucus::cluster
