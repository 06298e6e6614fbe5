// What operators ask of the actors, and their answers. Needs no CAF, so that
// the description of the API can be made without a build.
#pragma once

#include "cluster/health/node_problem.hpp"
#include "cluster/operator_rules.hpp"
#include "model/cluster/cluster.hpp"
#include "model/integrations/webhook.hpp"

namespace caucus {

/// The oldest long job of a shard, or other background work of its leader.
struct job_brief {
  shard_id shard;
  std::string kind;
  std::uint64_t done = 0;
  std::uint64_t total = 0;   // 0: unknown
  std::uint64_t waiting = 0; // jobs behind it
};

/// Any controller takes this; the leading one answers. errc::node_not_found,
/// errc::conflict and the errors of keys: with a text for people.
/// errc::unavailable: no controller leads, or another operation is under way,
/// and nothing was done.
struct admin_call {
  admin_op op = admin_op::list;
  node_id node; // not for `list`
  /// Came from another controller: do not pass it on again.
  bool forwarded = false;
  service_key key{}; // `remove_key` and `retire_key` need only its name
  /// For each `change_` of a setting: the value that the setting must
  /// have, and its new one.
  std::string setting_before{};
  std::string setting_after{};
};

/// What only one node may know, and the status of every node must show.
struct node_notices {
  static constexpr version_number added_in = 3;

  std::string other_cluster{};  // where it has met one of the same name
  std::string backup_problem{}; // see `backup_status`
  unix_ms last_backup_ms = 0;
  std::vector<node_problem> problems{};

  static constexpr std::tuple added_fields{
    added_field{&node_notices::problems, 4}};
};

/// A node, as an operator sees it.
struct admin_node {
  node_row row;
  /// The leading controller can reach the node. Always true for itself.
  bool up = false;
  std::uint32_t connections = 0;
  std::uint16_t leaders = 0;
  std::uint16_t replicas = 0;
  std::uint16_t placed = 0; // groups that the map places on this node
  /// Committed entries that its replicas have not applied yet, in total.
  std::uint64_t lag = 0;
  std::uint16_t purging = 0; // shards that it has yet to purge
  program_format program{};  // 0: it has not reported
  std::optional<store_report> files{};
  /// As in its report.
  std::optional<setting_rows> options{};
  std::optional<node_notices> notices{};

  static constexpr std::tuple added_fields{
    added_field{&admin_node::options, 3}, added_field{&admin_node::notices, 3}};
};

struct admin_answer {
  cluster_id cluster;
  std::uint64_t version = 0;
  node_id controller; // the node of the leading controller
  std::vector<admin_node> nodes;
  std::uint16_t unsettled = 0; // groups whose replicas do not match the map yet
  std::vector<service_key> keys{};
  std::vector<job_brief> jobs{}; // by shard, as their leaders see them
  cluster_format format{};
  store_layout files{};
  std::string settings{}; // the value of `setting_server`

  static constexpr std::tuple added_fields{
    added_field{&admin_answer::settings, 3}};
};

/// From an operator to the backup actor of any node. Never crosses a link.
struct back_up {
  std::string dir; // an absolute path; empty: the node's `--backup-to`
};

struct backup_report {
  std::string to{}; // the folder or bucket
  std::string name{};
  bool is_complete = false;
  std::uint64_t sent_bytes = 0;
  std::string problem{}; // for people: what it lacks, or why pruning has failed
};

/// From an operator to the purge coordinator of any node. Never crosses a link.
struct purge_now {};

enum class purge_outcome : std::uint8_t {
  done,
  away, // cannot be reached; it purges when it returns
  working,
  failed,
  last = failed,
};

[[nodiscard]] constexpr std::string_view
to_string(purge_outcome outcome) noexcept {
  return name_in({"done", "away", "working", "failed"}, outcome);
}

/// One node's part of an operator's purge.
struct node_purge {
  node_id node;
  purge_outcome outcome = purge_outcome::done;
  std::string problem{}; // why it has `failed`, for people
};

struct purge_report {
  std::vector<node_purge> nodes{};
  /// Shards whose purge could not be started.
  std::vector<shard_id> missing{};
};

struct traced_account {
  user_id user;
  key_grants grants; // only those of the key
};

/// One page of what a key has made. Only the first has webhooks.
struct key_trace {
  std::vector<webhook> webhooks{};
  std::vector<traced_account> accounts{};
  std::string next{}; // empty: the end
};

} // namespace caucus
