// The answers about nodes, settings and data, to
// net/http/operations/cluster.hpp.
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "cluster/health/health.hpp"
#include "net/http/operations/cluster.hpp"

namespace caucus {

void describe(auto& d, const program_format& program) {
  d.object("Versions", "The cluster versions that a node's program knows.");
  d.required("lowest", program.lowest);
  d.required("highest", program.highest);
}

void describe(auto& d, const admin_node& node) {
  d.object("Node", "A node, as the leading controller sees it.");
  d.required("node", node.row.node, http_ops::node_number);
  d.required("state", node.row.state, api::all_but({node_state{}}));
  d.optional("zone", node.row.zone);
  d.required("cluster_address", node.row.cluster_address);
  d.required("client_url", node.row.client_url);
  d.required("since", node.row.since_ms);
  d.required("up", node.up, "Whether the controller has a link to the node.");
  d.required("connections", node.connections);
  d.required("leaders", node.leaders);
  d.required("replicas", node.replicas, "Replicas that the node has.");
  d.required("placed", node.placed, "Replicas that the node should have.");
  d.required("lag", node.lag,
             "Committed entries that the node's replicas lack or have not "
             "applied, without the newest ones.");
  d.required("purging", node.purging, "Shards that the node has yet to purge.");
  d.optional("versions", api::when(node.program.highest != 0, node.program),
             "Missing while the node is down.");
  d.optional("files_problem", node.files ? node.files->problem : "",
             "What the node finds wrong with the file store.");
}

void describe(auto& d, const job_brief& job) {
  d.object("Job", "A shard's oldest long job, or other background work.");
  d.required("shard", job.shard);
  d.required("kind", job.kind,
             "Such as `conv.delete`, `purge`, `removal` or `retention`.");
  d.required("done", job.done);
  d.required("total", job.total, "0: unknown.");
  d.required("waiting", job.waiting, "Jobs behind it.");
}

/// Never shows the key of a bucket.
void describe(auto& d, const store_row& store) {
  d.object("FileStore", "A folder or a bucket with files.");
  d.optional("url", store.access.url);
  d.optional("node", api::when(store.is_local(), store.node),
             "Without `url`: the files are in this node's data folder.");
}

void describe(auto& d, const node_purge& node) {
  d.object("NodePurge", "How far a node is.");
  d.required("node", node.node);
  d.required("state", node.outcome);
  d.optional("problem", node.problem, "Why it has failed.");
}

} // namespace caucus

namespace caucus::http_ops {

// -- nodes --------------------------------------------------------------------

struct file_stores {
  store_layout stores;
  std::uint64_t moved = 0;

  void describe(auto& d) const {
    d.object("FileStores", "Where the uploaded files are.");
    d.required("stores", stores,
               "New files go to the last one. The files of the others are "
               "moving there.");
    d.required("moved", moved,
               "Files that the running nodes have moved to the last store.");
  }
};

struct survived_failures : cluster::failure_margin {
  void describe(auto& d) const {
    d.object("Survives",
             "How many more may fail now, whichever they are, while every "
             "shard keeps a majority that is up to date.");
    d.required("nodes", nodes);
    d.optional("zones", zones, "Missing if no node has a zone.");
  }
};

struct cluster_state : admin_answer {
  std::string hex_id;
  bool has_controller = true;
  caucus::cluster::health_report health;
  std::uint64_t files_moved = 0;
  unix_ms last_backup_ms = 0;

  void describe(auto& d) const {
    d.object("Cluster", "The state of the cluster after the request.");
    d.required("cluster", hex_id, api::hex(1, 16));
    d.required(
      "health", health.level,
      "`critical`: some people cannot send, or may be in another cluster.");
    d.required("survives", survived_failures{health.survives});
    d.required("summary", health.summary, "The same for people.");
    d.required("problems", health.problems, "For people, the worst first.");
    d.required("advice", health.advice, "What to do, the most urgent first.");
    d.required("cluster_version", format.version,
               "Says which commands and fields the nodes may use.");
    d.required("shards", format.shards);
    d.required("map_version", version, "Rises with each change of the map.");
    d.optional("controller", api::when(has_controller, controller),
               "The node that leads the control group. If it is missing, the "
               "answer has the asked node's view: all groups count as "
               "unsettled, and clients, lag and jobs are unknown.");
    d.required("unsettled", unsettled,
               "Groups with replicas that are not where they should be.");
    d.required("nodes", nodes);
    d.required("jobs", jobs);
    d.required("files", file_stores{files, files_moved});
    d.optional("last_backup", api::when(last_backup_ms != 0, last_backup_ms),
               "When the newest complete backup began.");
  }
};

struct stop_check {
  std::vector<std::string> obstacles;

  void describe(auto& d) const {
    d.object("StopCheck", "A node may be stopped if every shard keeps a "
                          "majority of replicas that are up to date.");
    d.required("may_stop", obstacles.empty());
    d.required("obstacles", obstacles, "For people.");
    d.optional("probed", true,
               "Only replicas that synced a probe write were counted. Missing "
               "if the node runs 1.0.0.");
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
    d.object("NodeOption", "The value that a node's options give a setting.");
    d.required("node", node);
    d.required("value", value);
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

  void describe(auto& d) const {
    d.object("Setting", "A setting of the whole server.");
    d.required("name", name);
    d.required("value", value);
    d.required("source", source);
    d.required("default", default_value);
    d.required("help", help);
    d.required("choices", choices);
    d.required("takes_files", takes_files);
    d.required("options", options,
               "The nodes that ignore their option, or all if the setting is "
               "undecided.");
    d.optional("problem", problem, "Why this node cannot use the value.");
  }
};

struct shown_settings {
  std::vector<shown_setting> settings;

  void describe(auto& d) const {
    d.object("Settings", "All settings after the request.");
    d.required("settings", settings);
  }
};

// -- data ---------------------------------------------------------------------

struct backup_result : backup_report {
  void describe(auto& d) const {
    d.object("Backup", "A backup that can be restored.");
    d.required("to", to, "The folder or bucket.");
    d.required("name", name);
    d.required("complete", is_complete,
               "Whether it has all that was confirmed before it began.");
    d.required("sent_bytes", sent_bytes);
    d.optional("problem", problem,
               "What it lacks, or what is wrong with older ones.");
  }
};

struct shown_purge : purge_report {
  void describe(auto& d) const {
    d.object("Purge", "How far the nodes are.");
    d.required("nodes", nodes);
    d.required("missing", missing, "Shards whose purge could not be started.");
  }
};

struct erasure {
  user_id user;
  user_removal removal;

  void describe(auto& d) const {
    d.object("Erasure", "A person who was removed.");
    d.required("user", user);
    d.include(removal);
  }
};

struct erasure_page {
  std::vector<erasure> erasures;
  std::string next;

  void describe(auto& d) const {
    d.object("ErasurePage",
             "By id. A page may be empty and still have a `next`.");
    d.required("erasures", erasures, api::rows);
    d.optional("next", next, api::next);
  }
};

} // namespace caucus::http_ops
