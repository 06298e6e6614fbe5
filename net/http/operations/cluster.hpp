// What operators do with the cluster, its settings and its data. Their answers
// are in apps/caucusd/api/.
#pragma once

#include "model/files/store_layout.hpp"
#include "model/limits/file_store.hpp"
#include "net/http/operations/declaration.hpp"

namespace caucus::http_ops {

inline constexpr auto node_number = api::number(0, limits::node_count_max - 1);

// -- nodes --------------------------------------------------------------------

struct cluster_status {
  static constexpr declaration declared{"cluster.status", access::admin_keys,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = struct cluster_state;

  void describe(auto& d) {
    d.about("Returns the state of the cluster.");
    d.route("GET", "/api/v1/admin/cluster", "cluster");
  }
};

struct node_change {
  node_id node;

  void describe(auto& d) {
    d.required("node", node, node_number);
    d.error(errc::node_not_found, "There is no such node.");
  }

  void audit(audit_line& line) const {
    line.add("node", std::to_string(node.value()));
  }
};

struct node_drain : node_change {
  static constexpr declaration declared{"node.drain", access::admin_keys,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct cluster_state;

  void describe(auto& d) {
    d.about("Moves leaders, then clients, then replicas to other nodes.");
    d.route("POST", "/api/v1/admin/nodes/{node}/drain", "drain");
    node_change::describe(d);
    d.error(errc::conflict, "It is the last active node.");
  }
};

struct node_undrain : node_change {
  static constexpr declaration declared{"node.undrain", access::admin_keys,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct cluster_state;

  void describe(auto& d) {
    d.about("Makes the node active again.");
    d.route("POST", "/api/v1/admin/nodes/{node}/undrain", "undrain");
    node_change::describe(d);
  }
};

struct node_remove : node_change {
  static constexpr declaration declared{"node.remove", access::admin_keys,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct cluster_state;

  void describe(auto& d) {
    d.about("Removes a node that is drained or down. It can never return.");
    d.route("POST", "/api/v1/admin/nodes/{node}/remove", "remove");
    node_change::describe(d);
    d.error(errc::conflict,
            "The node is up and not drained, or a shard may need its data.");
  }
};

struct upgrade_check {
  std::optional<node_id> node;

  static constexpr declaration declared{"upgrade.check", access::admin_keys,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = struct stop_check;

  void describe(auto& d) {
    d.about("Says whether a node may be stopped now.");
    d.route("GET", "/api/v1/admin/upgrade/check", "checkUpgrade");
    d.optional("node", node, node_number, "Default: any one node.");
    d.error(errc::node_not_found, "There is no such node.");
  }
};

struct upgrade_finish {
  static constexpr declaration declared{"upgrade.finish", access::operators,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct cluster_state;

  void describe(auto& d) {
    d.about("Raises the cluster version to the one that all nodes know.",
            "After that, no node can go back.");
    d.route("POST", "/api/v1/admin/upgrade/finish", "finishUpgrade");
  }
};

// -- settings -----------------------------------------------------------------

struct setting_list {
  static constexpr declaration declared{"setting.list", access::operators,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = struct shown_settings;

  void describe(auto& d) {
    d.about("Lists the settings of the whole server. Shows no secret.");
    d.route("GET", "/api/v1/admin/settings", "listSettings");
  }
};

struct setting_file {
  std::string base64;

  void describe(auto& d) {
    d.object("SettingFile", "The content of a file.");
    d.required("base64", base64, api::opaque(1, limits::http_body_bytes_max));
  }
};

struct setting_put {
  std::string name;
  std::string value;
  std::vector<setting_file> files;
  bool is_confirmed = false;

  static constexpr declaration declared{"setting.put", access::operators,
                                        effect::signals, price::request,
                                        logged::by_handler};
  using answer = struct shown_settings;

  void describe(auto& d) {
    d.about("Changes a setting on all nodes.");
    d.route("PUT", "/api/v1/admin/settings/{name}", "putSetting");
    d.required("name", name);
    d.required("value", value, api::opaque(1, limits::setting_value_bytes_max),
               "As for the option of caucusd.");
    d.optional("files", files, api::list(0, limits::jwt_issuers_max),
               "The files that `value` names, in its order.");
    d.optional("confirm", is_confirmed, "The change may remove data.");
    d.error(errc::forbidden, "An option of the node fixes the value.");
    d.error(
      errc::conflict,
      "The change needs `confirm`. The text says how much data it removes.");
  }

  void audit(audit_line& line) const {
    line.add("name", valid_own_name(name) ? name : "");
  }
};

// -- data ---------------------------------------------------------------------

struct backup {
  std::string dir;

  static constexpr declaration declared{
    "backup", access::operators, effect::signals, price::request, logged::yes};
  using answer = struct backup_result;

  void describe(auto& d) {
    d.about("Makes this node back up the whole cluster now.",
            "Answers when it has finished. After 10 minutes it answers "
            "`timeout`, and goes on.");
    d.route("POST", "/api/v1/admin/backup", "backup");
    d.optional(
      "dir", dir, api::text(1, limits::admin_dir_bytes_max).matching("^/"),
      "An absolute path on the node's machine. Default: its `--backup-to`.");
    d.check(dir.empty() || dir.starts_with('/'),
            "`dir` must be an absolute path");
  }

  void audit(audit_line& line) const { line.add("dir", dir); }
};

struct files_move : move_files {
  static constexpr declaration declared{"files.move", access::operators,
                                        effect::signals, price::request,
                                        logged::yes};
  using answer = struct cluster_state;

  void describe(auto& d) {
    d.about("Moves the files from their folder to another store.",
            "Answers when the move has begun.");
    d.route("POST", "/api/v1/admin/files/move", "moveFiles");
    constexpr auto text = api::text(1, limits::store_url_bytes_max);
    d.required("to", to.url, text,
               "An absolute path, or a bucket as for `--files`.");
    d.optional("key_id", to.key_id, text,
               "Without it, each node uses the key in its environment.");
    d.required_if(d.has("key_id"), "secret", to.secret, text,
                  "Goes with `key_id`.");
    d.optional(
      "take_over", takes_over,
      "Use the store although it is a copy, or belongs to another cluster.");
  }

  void audit(audit_line& line) const {
    line.add(takes_over ? "take_over" : "to", to.url);
  }
};

struct purge {
  static constexpr declaration declared{"purge", access::operators,
                                        effect::takes_away, price::request,
                                        logged::yes};
  using answer = struct shown_purge;

  void describe(auto& d) {
    d.about("Takes deleted text out of the files of all nodes.",
            "Answers when they have finished, or after an hour.");
    d.route("POST", "/api/v1/admin/purge", "purge");
  }
};

struct erasure_list {
  user_id after;

  static constexpr declaration declared{"erasure.list", access::operators,
                                        effect::reads, price::request,
                                        logged::yes};
  using answer = struct erasure_page;

  void describe(auto& d) {
    d.about("Returns a page of the people who were removed.");
    d.route("GET", "/api/v1/admin/erasures", "erasures");
    d.optional("after", after, after_user);
  }
};

// -- diagnosis ----------------------------------------------------------------

enum class activity_period : std::uint8_t { hour, day, last = day };

constexpr std::string_view to_string(activity_period period) {
  return name_in({"hour", "day"}, period);
}

struct cluster_activity {
  activity_period period{};

  static constexpr declaration declared{"cluster.activity", access::admin_keys,
                                        effect::reads, price::request,
                                        logged::no};
  using answer = struct activity_curves;

  void describe(auto& d) {
    d.about("Returns what all nodes together have done, as this node has seen "
            "it since its start.");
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
                                        effect::reads, price::request,
                                        logged::yes};
  using answer = struct explained_delivery;

  void describe(auto& d) {
    d.about("Says where a message is stored, and how far it has come to each "
            "member.");
    d.route("GET", "/api/v1/admin/deliveries/{conv}/{seq}", "explainDelivery");
    d.required("conv", conv);
    d.required("seq", seq, api::head);
    d.optional("user", user, "Only this member.");
    d.optional("after", after, after_user);
    d.error(errc::conv_not_found, "There is no such conversation.");
    d.error(errc::message_not_found,
            "The conversation has never had this seq.");
  }

  void audit(audit_line& line) const {
    line.text += " conv=" + conv.value(); // valid, so it needs no quotes
    line.add("seq", std::to_string(seq.value()));
    line.add("user", user.value());
  }
};

struct push_list {
  static constexpr declaration declared{
    "push.list", access::operators, effect::reads, price::request, logged::yes};
  using answer = struct dead_pushes;

  void describe(auto& d) {
    d.about("Returns the pushes that this node gave up.");
    d.route("GET", "/api/v1/admin/pushes", "pushes");
  }
};

} // namespace caucus::http_ops
