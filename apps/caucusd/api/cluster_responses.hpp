// Response types for the node, setting and data operations in
// net/http/operations/cluster.hpp.
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "apps/caucusd/settings/setting_control.hpp"
#include "cluster/health/health.hpp"
#include "net/http/operations/cluster.hpp"

namespace caucus {

void describe(auto& d, const program_format& program) {
  d.object("Versions",
           "The range of cluster versions that a node's binary supports.");
  d.required("lowest", program.lowest);
  d.required("highest", program.highest);
}

void describe(auto& d, const admin_node& node) {
  d.object("Node",
           "The state of a node, as reported by the cluster controller.");
  d.required("node", node.row.node, http_ops::node_number);
  d.required("state", node.row.state, api::all_but({node_state{}}));
  d.optional("zone", node.row.zone);
  d.required("cluster_address", node.row.cluster_address);
  d.required("client_url", node.row.client_url);
  d.required("since", node.row.since_ms);
  d.required("up", node.up,
             "Whether the cluster controller is connected to the node.");
  d.required("connections", node.connections);
  d.required("leaders", node.leaders);
  d.required("replicas", node.replicas, "The number of replicas on the node.");
  d.required(
    "placed", node.placed,
    "The number of replicas that the shard placement assigns to the node.");
  d.required("lag", node.lag,
             "Replication lag: committed Raft log entries that the node has "
             "not received or applied, excluding the most recent entries.");
  d.required(
    "purging", node.purging,
    "The number of shards from which the node has yet to purge deleted data.");
  d.optional("versions", api::when(node.program.highest != 0, node.program),
             "The cluster versions that the node supports. Absent while the "
             "node is down.");
  d.optional("files_problem", node.files ? node.files->problem : "",
             "The file store error that the node reports.");
  d.optional("round_trip_us", node.notices ? node.notices->round_trip_us : 0,
             "The node's median round-trip time to the other nodes, in "
             "microseconds. Absent until it has been measured.");
  d.optional("sync_us", node.notices ? node.notices->sync_us : 0,
             "The median duration of the node's recent disk syncs, in "
             "microseconds. Absent until it has been measured.");
}

void describe(auto& d, const job_brief& job) {
  d.object("Job",
           "A shard's oldest long-running job, or other background work.");
  d.required("shard", job.shard);
  d.required("kind", job.kind,
             "The type of job, such as `conv.delete`, `purge`, `removal` "
             "(account deletion) or `retention`.");
  d.required("done", job.done);
  d.required("total", job.total, "The total amount of work, or 0 if unknown.");
  d.required("waiting", job.waiting,
             "The number of jobs queued behind this job.");
}

/// Omits the bucket's credentials.
void describe(auto& d, const store_row& store) {
  d.object("FileStore", "A directory or S3 bucket that holds uploaded files.");
  d.optional("url", store.access.url);
  d.optional("node", api::when(store.is_local(), store.node),
             "The node whose data directory holds the files. Present only if "
             "there is no `url`.");
}

void describe(auto& d, const node_purge& node) {
  d.object("NodePurge", "The progress of a purge on one node.");
  d.required("node", node.node);
  d.required("state", node.outcome);
  d.optional("problem", node.problem,
             "Why the purge failed on this node. If the node is `done`: why a "
             "bucket keeps expired backups.");
}

} // namespace caucus

namespace caucus::cluster {

void describe(auto& d, const failing_check& check) {
  d.object("HealthCheck", "A health check that fails.");
  d.required("name", std::string{check.name});
  d.required("severity", check.severity,
             "`ok` for a check that only gives advice.");
  d.optional("node", check.node,
             "The affected node, or the node that reports the problem. Absent "
             "if the check concerns the whole cluster.");
}

} // namespace caucus::cluster

namespace caucus::http_ops {

// -- nodes --------------------------------------------------------------------

struct file_stores {
  store_layout stores;
  std::uint64_t moved = 0;

  void describe(auto& d) const {
    d.object("FileStores", "Where uploaded files are stored.");
    d.required("stores", stores,
               "New uploads go to the last store in the list. Files in the "
               "other stores are being migrated there.");
    d.required("moved", moved,
               "The number of files that the running nodes have migrated to "
               "the last store.");
  }
};

struct fault_tolerance : cluster::failure_margin {
  void describe(auto& d) const {
    d.object("Survives",
             "Fault tolerance: how many more nodes or zones can fail, in the "
             "worst case, while every shard keeps an up-to-date quorum.");
    d.required("nodes", nodes);
    d.optional("zones", zones,
               "How many more zones can fail. Absent if no node has a zone.");
  }
};

struct cluster_state : admin_response {
  std::string hex_id;
  bool has_controller = true;
  caucus::cluster::health_report health;
  std::uint64_t files_moved = 0;
  unix_ms last_backup_ms = 0;

  void describe(auto& d) const {
    d.object("Cluster", "The state of the cluster after the request.");
    d.required("cluster", hex_id, api::hex(1, 16));
    d.required("health", health.level,
               "The highest severity of the failing health checks. `critical` "
               "means that some users cannot chat, or that an outage or data "
               "loss is imminent.");
    d.optional(
      "checks", std::vector(health.checks.begin(), health.checks.end()),
      "The failing health checks, including those that only give advice.");
    d.optional("detects_stalls", true,
               "Whether `health` accounts for stalled disks.");
    d.required("survives", fault_tolerance{health.survives});
    d.required("summary", health.summary,
               "A human-readable summary of the cluster's fault tolerance.");
    d.required("problems", health.problems,
               "Human-readable problems, most severe first.");
    d.required("advice", health.advice,
               "Recommended actions, most urgent first.");
    d.required("cluster_version", format.version,
               "The active cluster version, which determines the commands and "
               "fields that nodes may use.");
    d.required("shards", format.shards);
    d.required("map_version", version,
               "Increases with each change to the cluster map (the list of "
               "nodes and the placement of shards).");
    d.optional("controller", api::when(has_controller, controller),
               "The node that leads the control group. If absent, the response "
               "shows only the responding node's view: all Raft groups count "
               "as `unsettled`, and clients, lag and jobs are unknown.");
    d.required("unsettled", unsettled,
               "The number of Raft groups that are still rebalancing.");
    d.required("nodes", nodes);
    d.required("jobs", jobs);
    d.required("files", file_stores{files, files_moved});
    d.optional("last_backup", api::when(last_backup_ms != 0, last_backup_ms),
               "When the latest complete backup started.");
  }
};

struct stop_check {
  std::vector<std::string> obstacles;

  void describe(auto& d) const {
    d.object("StopCheck", "Whether a node can be stopped safely: every shard "
                          "must keep a quorum of up-to-date replicas.");
    d.required("may_stop", obstacles.empty());
    d.required("obstacles", obstacles,
               "Human-readable reasons why stopping the node is unsafe.");
    d.optional("probed", true,
               "Whether the check counted only replicas that synced a test "
               "write to disk.");
  }
};

// -- settings -----------------------------------------------------------------

enum class setting_source {
  built_in,
  stored,
  option,
  undecided,
  last = undecided
};

constexpr std::string_view to_string(setting_source source) {
  return name_in({"default", "stored", "option", "undecided"}, source);
}

struct node_option {
  node_id node;
  std::string value;

  void describe(auto& d) const {
    d.object("NodeOption",
             "The value of a setting in one node's startup options.");
    d.required("node", node);
    d.required("value", value);
  }
};

struct shown_setting_form {
  std::string section{};
  std::string label{};
  std::string description{};
  caucus::node::setting_control control{};

  void describe(auto& d) const {
    d.object("SettingForm", "How a form presents a setting, in English.");
    d.required("section", section);
    d.required("label", label);
    d.required("description", description);
    d.required("control", control);
  }
};

struct shown_setting {
  std::string name;
  std::string value;
  setting_source source{};
  std::string default_value;
  std::string help;
  std::vector<std::string> choices;
  bool takes_files = false;
  std::vector<node_option> options{};
  std::string problem{};
  shown_setting_form form{};
  bool needs_upgrade = false;

  void describe(auto& d) const {
    d.object("Setting", "A cluster-wide setting.");
    d.required("name", name);
    d.required("value", value);
    d.required("source", source);
    d.required("default", default_value);
    d.required("help", help);
    d.required("choices", choices);
    d.required("takes_files", takes_files);
    d.required("options", options,
               "The nodes whose startup option differs from the setting and is "
               "ignored. Lists all nodes if the setting is `undecided`.");
    d.optional("problem", problem,
               "Why this node cannot use the setting's value.");
    d.optional("form", api::when(true, form));
    d.optional("upgrade_pending", needs_upgrade,
               "True if the setting cannot be changed until the cluster "
               "upgrade is finished.");
  }
};

struct shown_settings {
  std::vector<shown_setting> settings;

  void describe(auto& d) const {
    d.object("Settings", "The current cluster-wide settings.");
    d.required("settings", settings);
  }
};

// -- backups, purges and erasures ---------------------------------------------

struct backup_result : backup_report {
  void describe(auto& d) const {
    d.object("Backup", "A backup that can be restored.");
    d.required("to", to, "The destination directory or bucket.");
    d.required("name", name);
    d.required("complete", is_complete,
               "Whether the backup contains every write that was acknowledged "
               "before it started.");
    d.required("sent_bytes", sent_bytes);
    d.optional(
      "problem", problem,
      "What is missing from the backup, or what is wrong with older backups.");
  }
};

struct shown_purge : purge_report {
  std::uint32_t backup_days = 0;

  void describe(auto& d) const {
    d.object("Purge", "The progress of a purge of deleted data on each node.");
    d.required("nodes", nodes);
    d.required("missing", missing, "Shards whose purge could not be started.");
    d.optional("backup_days", api::when(backup_days != 0, backup_days),
               "The most days for which scheduled backups keep the deleted "
               "text, while they succeed. Absent if this node makes none.");
  }
};

struct erasure {
  user_id user;
  user_removal removal;

  void describe(auto& d) const {
    d.object("Erasure", "A deleted account.");
    d.required("user", user);
    d.include(removal);
  }
};

struct erasure_page {
  std::vector<erasure> erasures;
  std::string next;

  void describe(auto& d) const {
    d.object("ErasurePage", "A page of deleted accounts, sorted by user id. An "
                            "empty page can still have a `next` cursor.");
    d.required("erasures", erasures, api::rows);
    d.optional("next", next, api::next);
  }
};

} // namespace caucus::http_ops
