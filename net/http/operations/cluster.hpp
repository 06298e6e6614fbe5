// Admin operations for the cluster, its settings and its data. The response
// types are in apps/caucusd/api/.
#pragma once

#include "model/files/store_layout.hpp"
#include "model/limits/file_store.hpp"
#include "net/http/operations/declaration.hpp"

namespace caucus::http_ops {

inline constexpr auto node_number = api::number(0, limits::node_count_max - 1);

// -- nodes --------------------------------------------------------------------

struct cluster_status {
  static constexpr declaration declared{"cluster.status", access::admin_keys,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = struct cluster_state;

  void describe(auto& d) {
    d.about("Retrieves the cluster status.");
    d.route("GET", "/api/v1/admin/cluster", "cluster");
  }
};

struct node_change {
  node_id node;

  void describe(auto& d) {
    d.required("node", node, node_number);
    d.error(errc::node_not_found, "The node does not exist.");
  }

  void audit(audit_line& line) const {
    line.add("node", std::to_string(node.value()));
  }
};

/// A change that is rejected if it could lose data.
struct guarded_node_change : node_change {
  bool is_forced = false;

  void describe(auto& d) {
    node_change::describe(d);
    d.optional("force", is_forced,
               "Set to true to proceed although the node may hold the last "
               "good copy of uploads, shards or backups.");
  }

  void audit(audit_line& line) const {
    node_change::audit(line);
    if (is_forced)
      line.add("force", "true");
  }
};

struct node_drain : guarded_node_change {
  static constexpr declaration declared{"node.drain", access::admin_keys,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = struct cluster_state;

  void describe(auto& d) {
    d.about("Drains a node: moves its shard leadership, then its clients, then "
            "its replicas to other nodes.");
    d.route("POST", "/api/v1/admin/nodes/{node}/drain", "drain");
    guarded_node_change::describe(d);
    d.error(errc::conflict, "The node is the last active node, or may hold the "
                            "last good copy of some data.");
  }
};

struct node_undrain : node_change {
  static constexpr declaration declared{"node.undrain", access::admin_keys,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = struct cluster_state;

  void describe(auto& d) {
    d.about("Returns a draining or drained node to service.");
    d.route("POST", "/api/v1/admin/nodes/{node}/undrain", "undrain");
    node_change::describe(d);
  }
};

struct node_remove : guarded_node_change {
  static constexpr declaration declared{"node.remove", access::admin_keys,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = struct cluster_state;

  void describe(auto& d) {
    d.about("Permanently removes a node that is drained or down. The node "
            "cannot rejoin.");
    d.route("POST", "/api/v1/admin/nodes/{node}/remove", "remove");
    guarded_node_change::describe(d);
    d.error(errc::conflict,
            "The node is up and not drained, a shard needs it for a quorum, or "
            "it may hold the last good copy of some data.");
  }
};

struct upgrade_check {
  std::optional<node_id> node;

  static constexpr declaration declared{"upgrade.check", access::admin_keys,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = struct stop_check;

  void describe(auto& d) {
    d.about("Checks whether a node can be stopped safely now.");
    d.route("GET", "/api/v1/admin/upgrade/check", "checkUpgrade");
    d.optional("node", node, node_number,
               "The node to check. If omitted, checks whether any single node "
               "can be stopped.");
    d.error(errc::node_not_found, "The node does not exist.");
  }
};

struct upgrade_finish {
  static constexpr declaration declared{"upgrade.finish", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = struct cluster_state;

  void describe(auto& d) {
    d.about("Raises the cluster version to the highest version that all nodes "
            "support.",
            "Nodes cannot be downgraded afterwards.");
    d.route("POST", "/api/v1/admin/upgrade/finish", "finishUpgrade");
  }
};

// -- settings -----------------------------------------------------------------

struct setting_list {
  static constexpr declaration declared{"setting.list", access::operators,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = struct shown_settings;

  void describe(auto& d) {
    d.about("Lists the cluster-wide settings. Secrets are not returned.");
    d.route("GET", "/api/v1/admin/settings", "listSettings");
  }
};

struct setting_file {
  std::string base64;

  void describe(auto& d) {
    d.object("SettingFile", "The content of a file that a setting refers to.");
    d.required("base64", base64, api::opaque(1, limits::http_body_bytes_max));
  }
};

struct setting_put {
  std::string name;
  std::string value;
  std::vector<setting_file> files;
  bool is_confirmed = false;

  static constexpr declaration declared{"setting.put", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::by_handler};
  using response = struct shown_settings;

  void describe(auto& d) {
    d.about("Changes a setting on all nodes.");
    d.route("PUT", "/api/v1/admin/settings/{name}", "putSetting");
    d.required("name", name);
    d.required(
      "value", value, api::opaque(1, limits::setting_value_bytes_max),
      "The new value, in the same format as the corresponding caucusd option.");
    d.optional(
      "files", files, api::list(0, limits::jwt_issuers_max),
      "The files that `value` refers to, in order of appearance. To "
      "keep a stored file, omit it here and give `STORED` as its "
      "path, as in `secret=STORED`. The `issuer` and `url` must be unchanged.");
    d.optional("confirm", is_confirmed,
               "Set to true to confirm a change that deletes data.");
    d.error(errc::forbidden,
            "The setting is locked by one of the node's startup options.");
    d.error(errc::conflict, "The change requires `confirm`. The error message "
                            "states how much data would be deleted.");
  }

  void audit(audit_line& line) const {
    line.add("name", valid_own_name(name) ? name : "");
  }
};

// -- backups and data management ----------------------------------------------

struct backup {
  std::string dir;

  static constexpr declaration declared{"backup", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = struct backup_result;

  void describe(auto& d) {
    d.about("Runs a backup of the whole cluster on this node.",
            "Responds when the backup is complete. After 10 minutes, the "
            "request fails with `timeout`, but the backup continues.");
    d.route("POST", "/api/v1/admin/backup", "backup");
    d.optional("dir", dir,
               api::text(1, limits::admin_dir_bytes_max).matching("^/"),
               "The destination, as an absolute path on the node's host. "
               "Defaults to the node's `--backup-to`.");
    d.check(dir.empty() || dir.starts_with('/'),
            "`dir` must be an absolute path");
  }

  void audit(audit_line& line) const { line.add("dir", dir); }
};

struct files_move : move_files {
  static constexpr declaration declared{"files.move", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::grant};
  using response = struct cluster_state;

  void describe(auto& d) {
    d.about("Moves uploaded files from their directory to another file store.",
            "Responds as soon as the move has started.");
    d.route("POST", "/api/v1/admin/files/move", "moveFiles");
    constexpr auto text = api::text(1, limits::store_url_bytes_max);
    d.required("to", to.url, text,
               "The destination: an absolute path, or a bucket URL in the "
               "format of `--files`.");
    d.optional("key_id", to.key_id, text,
               "The bucket's access key id. If omitted, each node uses the "
               "credentials in its environment.");
    d.required_if(d.has("key_id"), "secret", to.secret, text,
                  "The secret access key. Required with `key_id`.");
    d.optional(
      "take_over", takes_over,
      "If true, this cluster takes ownership of the destination, even if it is "
      "a copy of a file store or belongs to another cluster.");
  }

  void audit(audit_line& line) const {
    line.add(takes_over ? "take_over" : "to", to.url);
  }
};

struct purge {
  static constexpr declaration declared{"purge", access::operators,
                                        effect::takes_away, rate_class::request,
                                        logged::yes};
  using response = struct shown_purge;

  void describe(auto& d) {
    d.about("Purges deleted text from the disks of all nodes.",
            "Responds when all nodes have finished, or after one hour.");
    d.route("POST", "/api/v1/admin/purge", "purge");
  }
};

struct scrub_start {
  static constexpr declaration declared{"scrub.start", access::operators,
                                        effect::signals, rate_class::request,
                                        logged::yes};
  using response = struct cluster_scrub;

  void describe(auto& d) {
    d.about("Starts a scrub, which verifies the stored data of all nodes.",
            "Restarts any running scrub, and responds immediately.");
    d.route("POST", "/api/v1/admin/scrub", "startScrub");
  }
};

struct scrub_status {
  static constexpr declaration declared{"scrub.status", access::operators,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = struct cluster_scrub;

  void describe(auto& d) {
    d.about("Returns the progress and the findings of each node's scrub.");
    d.route("GET", "/api/v1/admin/scrub", "scrubStatus");
  }
};

struct erasure_list {
  user_id after;

  static constexpr declaration declared{"erasure.list", access::operators,
                                        effect::reads, rate_class::request,
                                        logged::yes};
  using response = struct erasure_page;

  void describe(auto& d) {
    d.about("Lists deleted accounts.");
    d.route("GET", "/api/v1/admin/erasures", "erasures");
    d.optional("after", after, after_user);
  }
};

// -- diagnostics --------------------------------------------------------------

enum class activity_period : std::uint8_t { hour, day, last = day };

constexpr std::string_view to_string(activity_period period) {
  return name_in({"hour", "day"}, period);
}

struct cluster_activity {
  activity_period period{};

  static constexpr declaration declared{"cluster.activity", access::admin_keys,
                                        effect::reads, rate_class::request,
                                        logged::no};
  using response = struct activity_curves;

  void describe(auto& d) {
    d.about("Retrieves the cluster-wide activity statistics that this node has "
            "collected since it started.");
    d.route("GET", "/api/v1/admin/activity/{period}", "activity");
    d.required("period", period);
  }
};

struct msg_explain {
  conv_id conv;
  message_seq seq;
  user_id user;
  user_id after;

  static constexpr declaration declared{"msg.explain", access::operators,
                                        effect::reads, rate_class::request,
                                        logged::yes};
  using response = struct explained_delivery;

  void describe(auto& d) {
    d.about("Reports where a message is stored, and its delivery status for "
            "each member.");
    d.route("GET", "/api/v1/admin/deliveries/{conv}/{seq}", "explainDelivery");
    d.required("conv", conv);
    d.required("seq", seq, api::head);
    d.optional("user", user, "Restricts the report to this member.");
    d.optional("after", after, after_user);
    d.error(errc::conv_not_found, "The conversation does not exist.");
    d.error(errc::message_not_found,
            "This seq has never existed in the conversation.");
  }

  void audit(audit_line& line) const {
    line.text += " conv=" + conv.value(); // a valid id needs no quoting
    line.add("seq", std::to_string(seq.value()));
    line.add("user", user.value());
  }
};

struct push_list {
  static constexpr declaration declared{"push.list", access::operators,
                                        effect::reads, rate_class::request,
                                        logged::yes};
  using response = struct dead_pushes;

  void describe(auto& d) {
    d.about("Lists the push notifications that this node failed to deliver and "
            "no longer retries.");
    d.route("GET", "/api/v1/admin/pushes", "pushes");
  }
};

} // namespace caucus::http_ops
