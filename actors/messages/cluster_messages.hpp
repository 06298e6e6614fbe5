// Messages that keep the cluster together: between replicas, links, controllers
// and rebalancers, and about who leads. Most go to other nodes, so the rule of
// support/codec.hpp holds: new fields go at the end and have a default.
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "cluster/activity/activity_sample.hpp"
#include "cluster/best_copies.hpp"
#include "cluster/bootstrap/greeting.hpp"
#include "cluster/disk_health.hpp"
#include "cluster/membership_step.hpp"
#include "cluster/pubsub/pubsub_mail.hpp"
#include "cluster/raft/raft_peer.hpp"
#include "cluster/rollback/disk_history.hpp"
#include "model/cluster/cluster.hpp"
#include "storage/rocks/frozen_store.hpp"
#include "storage/rocks/purge_store.hpp"

#include <caf/message.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace caucus {

// -- replicas -----------------------------------------------------------------

/// A Raft message to a replica of the same shard on another node.
struct raft_mail {
  shard_id shard;
  replica_id from;
  replica_id to;
  std::string bytes;
};

/// Answered with an empty result once a log entry that is newer than this
/// request is committed and applied. The tables then show everything that was
/// acknowledged before the request.
struct read_barrier {
  shard_id shard;
};

/// How far into a shard's log somebody may have seen.
struct log_position {
  shard_id shard;
  log_index index;
};

/// Asks for replica_status.
struct read_status {
  shard_id shard;
};

struct replica_status {
  shard_id shard;
  replica_id self; // 0: this node has no replica of the shard
  replication::role role = replication::role::follower;
  log_term term;
  replica_id leader; // 0: unknown
  log_index last;
  log_index commit;
  log_index applied;
  std::vector<cluster::raft_group_member> members;
  /// It leads, and has applied all that earlier leaders acknowledged.
  bool serves = false;

  [[nodiscard]] bool leads() const noexcept {
    return self != replica_id{} && role == replication::role::leader;
  }
};

/// Creates an empty replica on the receiving node, unless it has one. Answers
/// the replica's id. Next, the leader adds the replica as a standby.
struct open_replica {
  shard_id shard;
};

/// Ends the replica and deletes its log and tables. Does nothing if the replica
/// is gone or has another id. Only for a replica that is in no configuration
/// any more. errc::conflict: it knows a newer term, so the sender may no longer
/// lead, and the new leader may have taken the replica back.
struct close_replica {
  shard_id shard;
  replica_id replica;
  log_term term; // the term in which the sender leads
};

/// One change of membership, sent to the leader. Answered after the commit.
/// errc::unavailable: not now, because the replica does not lead, another
/// change is under way, or a standby lacks too many entries.
struct change_members {
  shard_id shard;
  std::vector<replication::member> members;
};

/// Hands leadership to a voter. Answered when the transfer has begun.
struct transfer_leader {
  shard_id shard;
  replica_id to;
};

/// Asks a replica to delete its log up to `through`, which it has applied.
/// Never leaves its node.
struct cut_log {
  log_index through;
};

// -- who leads ----------------------------------------------------------------

/// A replica's role changed, or it became ready. `applied_all`: it leads, and
/// has applied all that was in its log when it became the leader.
struct leadership {
  shard_id shard;
  bool leading = false;
  bool applied_all = false;
  log_term term;
};

/// Whether `node` leads a shard. The node sends this to all others on each
/// change. When a link comes up it sends a leader_report instead.
struct leader_change {
  shard_id shard;
  log_term term;
  node_id node;
  /// False: the node no longer leads the shard, or does not serve it yet.
  bool serving = false;
};

/// All shards that a node leads and serves, sent when a link comes up. The node
/// does not serve any shard that is missing here.
struct leader_report {
  node_id node;
  std::vector<leader_change> led;
};

/// A peer became reachable or unreachable.
struct link_changed {
  node_id peer;
  boot_id boot;
  bool up = false;
  /// The connection was closed, as the kernel does for a process that has died.
  bool was_closed = false;
};

/// Whether a node should lead now. Goes to the node's own rebalancer, which
/// tells the other rebalancers on each change and when a link comes up. A node
/// with an obstacle is given no leadership.
struct node_fitness {
  node_id node;
  lead_obstacle obstacle = lead_obstacle::none;
};

/// To relays: another node now serves this shard. Tell it the sessions of the
/// shard's users.
struct announce_sessions {
  shard_id shard;
  log_term term; // the leader's
};

/// Another node now serves this shard. The link to the former node answers
/// clients' commands that wait there, so that they are retried.
struct shard_moved {
  shard_id shard;
};

/// `node` has told the leader of `term` all sessions of the shard's users.
/// Arrives after them, because messages stay in order. Relays tell their
/// router, which tells the leader once all relays are done.
struct sessions_told {
  shard_id shard;
  node_id node;
  log_term term;
};

// -- links --------------------------------------------------------------------

/// A new node asks to join, or a known one reports its address.
struct join_request {
  std::string cluster_name;
  std::string cluster_address; // HOST:PORT of its gate
  std::string client_url;
  /// The number that the node wants. errc::node_taken: another node got it.
  std::optional<node_id> wanted;
  /// Random, not 0, and the same in all tries of one node. So a try whose
  /// answer was lost does not use up another number.
  std::uint64_t attempt = 0;
  /// INTERNAL: another controller sent this, so it is not forwarded again.
  bool forwarded = false;
  /// errc::incompatible: it does not fit the cluster, and gets no number.
  program_format program{};
  std::string zone{};
  /// The gate of any other cluster refuses the request.
  cluster_id cluster{};
  /// It has joined before, so it gets its old number or errc::node_taken.
  bool is_member = false;

  static constexpr std::tuple added_fields{added_field{&join_request::zone, 3}};
};

/// What the new node stores on disk before it starts.
struct join_answer {
  node_id node;
  cluster_id cluster;
  std::string token_secret;
  cluster_map map;
};

/// Asks the link keeper for one link_report per other node.
struct read_links_status {};

/// The state of a link. Never sent to another node.
struct link_report {
  node_id peer;
  bool up = false;
  boot_id boot;
  std::uint64_t epoch = 0;
  std::string problem; // why the last try failed or the link broke; for people
  /// The peer says that this node was removed from the cluster.
  bool removed = false;
  /// The third node that forwards, if the two cannot reach each other.
  std::optional<node_id> via{};
};

/// The dialer's first message. Refused if the cluster or the node is wrong, or
/// by cluster/version_rules.hpp.
struct link_hello {
  program_format program;
  cluster_id cluster;
  node_id from;
  node_id to;
  boot_id boot;
  /// The number of the dialer's try. Both sides count batches from 1 again.
  std::uint64_t epoch = 0;
  cluster_format format{}; // as far as the sender has heard
  /// Of the sender's row: tells two owners of one number apart. 0: unknown.
  unix_ms since_ms = 0;
  /// `key_ring::encode_if_rotated`. It is in the handshake, so that a node
  /// which was away refuses an ended key before it can pass on any request.
  std::string token_keys{};
  std::optional<cluster::disk_report> disks{};

  static constexpr std::tuple added_fields{
    added_field{&link_hello::since_ms, 3},
    added_field{&link_hello::token_keys, 3},
    added_field{&link_hello::disks, 4}};
};

struct link_welcome {
  boot_id boot;
  program_format program;
  std::string token_keys{}; // as in link_hello
  /// If it conflicts with the hello's, both sides know that there is no link.
  std::optional<cluster::disk_report> disks{};

  static constexpr std::tuple added_fields{
    added_field{&link_welcome::token_keys, 3},
    added_field{&link_welcome::disks, 4}};
};

/// Items in the order in which they were given
/// (actors/cluster/link/link_items.hpp).
struct link_batch {
  std::uint64_t epoch = 0;
  std::uint64_t seq = 0; // 1, 2, 3, ...
  std::string items;
  /// How far into the logs the items may refer, if that is further than earlier
  /// batches said (actors/services/read_floor.hpp).
  std::vector<log_position> seen{};
  /// The sender's `disk_history::synced`, which covers all votes and
  /// acknowledgements in `items`. 0: unchanged.
  std::uint64_t synced = 0;
  /// The rest of that history, with the first `synced` of an epoch.
  std::optional<cluster::disk_history> disk{};

  static constexpr std::tuple added_fields{added_field{&link_batch::synced, 4},
                                           added_field{&link_batch::disk, 4}};
};

/// The peer has taken batches up to `seq`, so their bytes are free again.
struct link_ack {
  std::uint64_t epoch = 0;
  std::uint64_t seq = 0;
};

/// Shows that the sender is alive.
struct link_ping {
  std::uint64_t epoch = 0;
};

/// The sender considers the link broken, or shuts down.
struct link_bye {
  std::uint64_t epoch = 0;
};

/// A message from the link of `from` to the link of `to`. A third node forwards
/// it, because the two cannot reach each other.
struct link_forward {
  node_id from;
  node_id to;
  node_id via;
  std::string
    words; // one message, as actors/cluster/link/link_items.hpp writes it
};

/// A local actor's answer to request `number` of the peer.
struct link_answer {
  std::uint64_t number = 0;
  caf::message message;
};

// -- long jobs and purges -----------------------------------------------------

/// Asks a maintenance actor for node_jobs.
struct read_jobs {};

/// The purger's news for `node_jobs::problem`. Never crosses a link.
struct purge_problem {
  std::string text;
};

/// The jobs and purges of one node's replicas.
struct node_jobs {
  std::vector<job_brief> jobs{};
  std::vector<storage::purge_state> purges{};
  /// Why the node's last purge failed, for people. Empty: it did not.
  std::string problem{};
  /// For each shard whose files wait for the collector: the entry that released
  /// the oldest one.
  std::vector<std::pair<shard_id, log_index>> released_files{};
  std::string file_problem{}; // why this node's collector cannot delete them
  /// The node may have parts of uploads that ended within this many
  /// milliseconds. 0: it has no parts.
  mono_ms parts_unchecked_ms = 0;
  bool has_sweeps = false; // the removal of a person is under way

  /// How many shards the node has yet to purge.
  [[nodiscard]] std::uint16_t purging() const {
    return static_cast<std::uint16_t>(
      std::ranges::count(purges, true, &storage::purge_state::pending));
  }
};

// -- controllers and rebalancers ----------------------------------------------

/// One replica, as its node sees it.
struct replica_brief {
  shard_id shard;
  replica_id self;
  bool leads = false;
  /// Leader only: the members match the map, all of them vote, and no hand-over
  /// is due.
  bool settled = false;
  log_index commit;
  log_index applied;
  std::vector<node_id> voters{}; // leader only

  static constexpr std::tuple added_fields{
    added_field{&replica_brief::voters, 3}};
};

/// What a node reports to the leading controller, every
/// limits::control_interval while a link is up, and more often after a new map.
struct node_report {
  node_id node;
  std::uint64_t version = 0; // the version of the newest map that the node has
  std::string cluster_address;
  std::string client_url;
  std::uint32_t connections = 0;
  /// Draining: all clients have left, or have had enough time to leave.
  bool clients_gone = false;
  std::vector<replica_brief> replicas;
  /// Keys that were used on a later day than this node's map says.
  std::vector<service_key> used_keys{};
  std::vector<job_brief> jobs{}; // of its replicas
  std::uint16_t purging = 0;     // shards that it has yet to purge
  program_format program{};
  std::optional<store_report> files{};
  /// The settings that it was given as options. Empty before version 3.
  std::optional<setting_rows> options{};
  std::string zone{};
  std::vector<node_id> overdue{}; // see cluster/healing/absence_tracker.hpp
  std::optional<node_notices> notices{};

  static constexpr std::tuple added_fields{
    added_field{&node_report::options, 3}, added_field{&node_report::zone, 3},
    added_field{&node_report::overdue, 3},
    added_field{&node_report::notices, 3}};
};

/// To a backup source: freezes its node's tables for `reader`, in place of any
/// earlier state.
struct freeze_store {
  node_id reader;
  bool releases = false; // only drops the earlier one
};

/// What is in the frozen state.
struct store_copy {
  std::vector<cluster::raft_group_copy> groups{};
  unix_ms horizon_ms = 0; // of the sequencer
};

struct read_frozen {
  node_id reader;
  storage::frozen_query query;
};

/// Gives a controller the sender's `token.key`. Answered when the keys are on
/// its disk.
struct store_token_keys {
  static constexpr version_number added_in = 3;

  std::string file;
};

/// Asks a rebalancer for a replica_brief of each replica on its node.
struct read_replicas {};

/// To the rebalancer of a node that stops: hands over all that is led here.
/// Answers how many groups are still led here when nothing more can be done, at
/// the latest after limits::quiesce_time.
struct quiesce {};

} // namespace caucus
