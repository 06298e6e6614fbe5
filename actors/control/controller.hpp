// Manages the cluster's nodes and the placement of shards.
#pragma once

#include "actors/control/node_reports.hpp"
#include "actors/fatal.hpp"
#include "actors/services.hpp"
#include "auth/key_book.hpp"
#include "cluster/client_drain.hpp"
#include "cluster/control_duty.hpp"
#include "cluster/join_memory.hpp"
#include "cluster/map_rules.hpp"

#include <functional>
#include <map>

namespace caucus {

struct controller_deps {
  services_ptr world;
  cluster_id cluster;
  std::string cluster_name;
  std::string token_secret;
  cluster::node_address address;
  /// join_request::attempt of this data folder: proves which node it is.
  std::uint64_t attempt = 0;
  /// The newest map from before the restart. Version 0: none.
  cluster_map kept;
  /// Stores a newer map on disk. Blocks. Answers empty, or a text for people.
  std::function<std::string(const cluster_map&)> keep;
  /// The number of client connections now. Thread safe.
  std::function<std::uint32_t()> connections;
  /// Gets each report of this node, with the map at that time. Null: nobody
  /// listens.
  std::function<void(const node_report&, const cluster_map&)> on_report;
  link_keeper_actor keeper; // null: this node has no links
  dialer_actor dialer;      // null: this node has no links
  /// Finds further addresses, for nodes that have moved. Null: finds none.
  std::function<std::vector<std::string>()> places;
  /// Called when the disk failed, or holds another cluster's control group.
  fatal_handler fatal;
  /// Called once when this node was removed from the cluster: the node must
  /// stop. Thread safe.
  std::function<void()> on_removed;
  /// Gets the service keys of each newer map.
  std::shared_ptr<auth::key_book> keys = std::make_shared<auth::key_book>();
};

/// The leading controller writes down what cluster/control_duty says, admits
/// nodes, does what operators ask, and publishes the map. The others keep the
/// newest map, forward requests, and report to the leading one. Each controller
/// sends clients away while its node is draining.
///
/// Lives as long as the node. Starts to work at its first tick, which the node
/// sends once, when `services` is complete. Writes maps to disk, which blocks,
/// so the node spawns it detached.
class controller_state {
public:
  static inline const char* name = "controller";

  controller_state(controller_actor::pointer self, controller_deps deps);
  controller_actor::behavior_type make_behavior();

private:
  using written = std::function<void(const apply_result&)>;
  using join_promise = caf::typed_response_promise<join_answer>;
  using admin_promise = caf::typed_response_promise<admin_answer>;

  /// The address that a node says it has moved to. Dialed until `until`.
  struct claim {
    std::string address;
    mono_ms until = 0;
  };

  // the map, reports, clients that leave
  void tick();
  void take_map(const cluster_map& heard); // keeps the map if it is newer
  void share_map_here(); // gives the map to this node's actors
  void leave_cluster();
  void publish();
  void report();
  void on_report(const node_report& report);
  void on_link(const link_changed& change);
  void drain(mono_ms now);
  void send_away(std::size_t clients);
  [[nodiscard]] std::string next_client_url();
  [[nodiscard]] std::vector<link_actor> leading_links();

  // the work of the leading controller
  void ask_who_leads(); // asks whether this node leads the control group
  void do_next_duty();  // does the next duty of the leading controller
  void write(const command& command, written then);
  [[nodiscard]] cluster::duty_facts facts() const;
  [[nodiscard]] bool is_up(node_id node) const {
    return deps_.world->reaches(node);
  }
  /// It leads, and its map has all that was committed before.
  [[nodiscard]] bool ready() const noexcept { return leads_ && caught_up_; }
  template <class R, class Request>
  caf::result<R> pass_on(const Request& request);

  // nodes that join or report a new address
  void introduce(); // tells nodes without a link where this node is
  [[nodiscard]] std::string next_place(const std::vector<std::string>& known);
  void introduce_at(const gate_actor& gate);
  void introduced();
  [[nodiscard]] bool is_up_at(const std::string& address) const;
  caf::result<join_answer> on_join(const join_request& request);
  void finish_join(join_promise whom, const join_request& request,
                   const apply_result& result);
  void answer_join(join_promise whom, const apply_result& result);
  void tell_moved(node_id node, const std::string& address);
  void drop_claims(mono_ms now);
  void tell_keeper();

  // requests of operators
  caf::result<admin_answer> on_admin(const admin_call& call);
  void answer_operator(admin_promise whom, errc outcome);
  [[nodiscard]] admin_answer answer() const;

  // service keys
  void take_keys();
  caf::result<admin_answer> on_key(const admin_call& call);
  void make_key_user(const service_key& key, std::function<void(errc)> then);
  void write_key(admin_promise whom, const set_setting& change);

  controller_actor::pointer self_;
  controller_deps deps_;
  cluster_map map_;      // the newest one
  node_reports reports_; // this node's, too
  lag_table lags_;
  cluster::client_drain client_drain_;
  mono_ms report_at_ = 0;
  std::optional<mono_ms> keeper_at_; // when to send the map to the link keeper
  std::map<node_id, claim> claims_;
  std::size_t turn_ = 0; // round robin, for requests and for clients
  bool introducing_ = false;
  std::size_t introductions_ = 0;   // tries so far
  std::vector<std::string> places_; // addresses to try
  mono_ms places_at_ = 0;           // when to look for more
  bool ended_ = false;

  // the control group, as its replica on this node described it last
  bool asked_ = false;
  bool leads_ = false;
  log_term term_;
  replica_id leader_;

  // while it leads
  bool caught_up_ = false;
  bool busy_ = false; // with a duty, or with catching up
  bool operator_writes_ = false;
  cluster::join_memory joins_; // still true under another leader
  mono_ms plan_at_ = 0;
};

using controller_impl = controller_actor::stateful_impl<controller_state>;

} // namespace caucus
