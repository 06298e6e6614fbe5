// Actor messages for replication, leadership, cluster links and shard
// placement. Most are sent to other nodes, so new fields must go at the end and
// have a default (see support/codec.hpp).
#pragma once

#include "actors/messages/operator_messages.hpp"
#include "cluster/activity/activity_sample.hpp"
#include "cluster/backup_replicas.hpp"
#include "cluster/bootstrap/greeting.hpp"
#include "cluster/disk_health.hpp"
#include "cluster/link_latency.hpp"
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

/// Returns an empty result once a Raft log entry newer than this request has
/// been applied. A subsequent read sees every write that was acknowledged
/// before the request.
struct read_barrier {
  shard_id shard;
};

/// The highest index in a shard's Raft log whose effects a client may have
/// seen.
struct log_position {
  shard_id shard;
  log_index index;
};

/// Returns the replica_status of the receiving node's replica.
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
  /// The replica is the leader, and has applied every Raft log entry that
  /// earlier leaders acknowledged.
  bool serves = false;

  [[nodiscard]] bool leads() const noexcept {
    return self != replica_id{} && role == replication::role::leader;
  }
};

/// Creates an empty replica on the receiving node unless one exists, and
/// returns its id. The leader then adds the replica as a non-voting standby.
struct open_replica {
  shard_id shard;
};

/// Stops a replica that has left its Raft group, and deletes its log and
/// tables. Does nothing if the replica is gone or has another id. Fails with
/// errc::conflict if the replica has seen a newer term, because a new leader
/// may have added it to the group again.
struct close_replica {
  shard_id shard;
  replica_id replica;
  log_term term; // the term in which the sender leads
};

/// Asks the leader for a Raft membership change, and responds after the commit.
/// Fails with errc::unavailable if the replica is not the leader, another
/// change is in flight, or a non-voting replica is too far behind.
struct change_members {
  shard_id shard;
  std::vector<replication::member> members;
};

/// Transfers leadership to a voter. Responds once the transfer has started.
struct transfer_leader {
  shard_id shard;
  replica_id to;
};

/// Asks a local replica to compact its Raft log up to `through`, which must
/// already be applied. Never sent to another node.
struct cut_log {
  log_index through;
};

// -- leadership ---------------------------------------------------------------

/// A replica's role changed, or it became ready to serve. `applied_all` means
/// that it is the leader and has applied every entry that was in its Raft log
/// at the election.
struct leadership {
  shard_id shard;
  bool leading = false;
  bool applied_all = false;
  log_term term;
  /// Leadership ended with commands in flight. They may still commit, and
  /// nobody publishes their events.
  bool has_unknown_outcomes = false;
};

/// Broadcast by `node` when it gains or loses leadership of a shard. When a
/// cluster link comes up, the node sends a leader_report instead.
struct leader_change {
  shard_id shard;
  log_term term;
  node_id node;
  /// False: the node no longer leads the shard, or does not serve it yet.
  bool serving = false;
};

/// The complete list of shards that a node serves as leader. Sent when a
/// cluster link comes up.
struct leader_report {
  node_id node;
  std::vector<leader_change> led;
};

/// A peer became reachable or unreachable.
struct link_changed {
  node_id peer;
  boot_id boot;
  bool up = false;
};

/// A peer has probably died or hung: its TCP connection was closed, or it
/// has fallen silent. Never sent to another node.
struct peer_suspected {
  node_id peer;
};

/// Reports whether a node is fit to lead shards. The node's rebalancer forwards
/// this to its peers on every change and when a cluster link comes up.
/// Leadership is not transferred to a node with an `obstacle`, such as a slow
/// disk.
struct node_fitness {
  node_id node;
  lead_obstacle obstacle = lead_obstacle::none;
};

/// Asks relay actors to report the client connections of a shard's users to the
/// shard's new leader.
struct announce_connections {
  shard_id shard;
  log_term term; // the new leader's term
};

/// Notifies a cluster link that its peer no longer leads the shard. The shard's
/// client commands in flight on that link then fail, and are retried.
struct shard_moved {
  shard_id shard;
};

/// Ends a series of `connection_up` messages: `node` has reported all
/// connections of the shard's users to the leader of `term`. This relies on
/// ordered delivery. Each relay actor sends it to the local router, which
/// notifies the leader once all relays have finished.
struct connections_reported {
  shard_id shard;
  node_id node;
  log_term term;
};

// -- cluster links ------------------------------------------------------------

/// Sent by a new node to join the cluster, or by a member to report its
/// address.
struct join_request {
  std::string cluster_name;
  std::string cluster_address; // HOST:PORT of the node's cluster port
  std::string client_url;
  /// The requested node id. Fails with errc::node_taken if it is in use.
  std::optional<node_id> wanted;
  /// A random, non-zero idempotency key that the node reuses on every retry, so
  /// that a lost response does not consume another node id.
  std::uint64_t attempt = 0;
  /// INTERNAL: another node's controller forwarded this request, so it is not
  /// forwarded again.
  bool forwarded = false;
  /// The versions that the node's binary supports. An incompatible node gets
  /// errc::incompatible and no node id.
  program_format program{};
  std::string zone{};
  /// The cluster to join. Nodes of any other cluster reject the request.
  cluster_id cluster{};
  /// True if the node has joined before. It then keeps its node id, or the
  /// request fails with errc::node_taken if that id is no longer available.
  bool is_member = false;

  static constexpr std::tuple added_fields{added_field{&join_request::zone, 3}};
};

/// The response to a join_request. The new node persists it before it starts.
struct join_response {
  node_id node;
  cluster_id cluster;
  std::string token_secret;
  cluster_map map;
  /// The new node's message ids start at this time, even if its clock is
  /// behind. Clients rely on new ids exceeding all ids in a restored backup.
  unix_ms high_water_mark_ms = 0;

  static constexpr std::tuple added_fields{
    added_field{&join_response::high_water_mark_ms, 4}};
};

/// Asks the link manager for one link_report per peer.
struct read_links_status {};

/// The state of a cluster link. Never sent to another node.
struct link_report {
  node_id peer;
  bool up = false;
  boot_id boot;
  std::uint64_t epoch = 0;
  std::string problem; // human-readable reason for the last connection failure
  /// The peer reports that this node was removed from the cluster.
  bool removed = false;
  /// The node that relays traffic if the peer is not directly reachable.
  std::optional<node_id> via{};
};

/// The first handshake message, sent by the dialling node. The peer rejects it
/// if the cluster id or node id is wrong, or if the versions are
/// incompatible (cluster/version_rules.hpp).
struct link_hello {
  program_format program;
  cluster_id cluster;
  node_id from;
  node_id to;
  boot_id boot;
  /// Identifies this connection attempt. Batch numbers restart at 1 in each
  /// epoch.
  std::uint64_t epoch = 0;
  cluster_format format{}; // from the sender's latest cluster map
  /// The timestamp of the sender's cluster map entry (`node_row::since_ms`),
  /// which distinguishes two nodes that have held the same node id. 0 if
  /// unknown.
  unix_ms since_ms = 0;
  /// The signing keys, from `key_ring::encode_if_rotated`. They are part of the
  /// handshake so that a returning node rejects a revoked key before it can
  /// forward any request.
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
  /// The sender's record of synced disk writes, used to detect a rolled-back
  /// data directory. If this conflicts with `link_hello::disks`, both nodes
  /// reject the link.
  std::optional<cluster::disk_report> disks{};

  static constexpr std::tuple added_fields{
    added_field{&link_welcome::token_keys, 3},
    added_field{&link_welcome::disks, 4}};
};

/// A batch of messages on a cluster link, in send order. See
/// actors/cluster/link/link_items.hpp for the encoding.
struct link_batch {
  std::uint64_t epoch = 0;
  std::uint64_t seq = 0; // 1, 2, 3, ...
  std::string items;
  /// The highest Raft log positions that `items` may reflect, for shards that
  /// have advanced since the last batch. The receiver uses them to avoid stale
  /// reads; see actors/services/read_floor.hpp.
  std::vector<log_position> seen{};
  /// The sequence number of the sender's last synced disk write, for rollback
  /// detection. It covers all Raft votes and acknowledgements in `items`. 0
  /// means unchanged.
  std::uint64_t synced = 0;
  /// The sender's full record of synced disk writes, for rollback detection.
  /// Sent once per connection, with the first non-zero `synced`.
  std::optional<cluster::disk_history> disk{};
  /// If not 0, replaces a `link_ack` with this `seq`.
  std::uint64_t acked = 0;

  static constexpr std::tuple added_fields{added_field{&link_batch::synced, 4},
                                           added_field{&link_batch::disk, 4},
                                           added_field{&link_batch::acked, 6}};
};

/// Acknowledges batches up to `seq`, which restores flow-control credit.
struct link_ack {
  std::uint64_t epoch = 0;
  std::uint64_t seq = 0;
};

/// Heartbeat on a cluster link.
struct link_ping {
  std::uint64_t epoch = 0;
  unix_ms now_ms = 0; // the sender's wall clock
  std::optional<cluster::ping_timing> timing{};

  static constexpr std::tuple added_fields{added_field{&link_ping::now_ms, 4},
                                           added_field{&link_ping::timing, 5}};
};

/// Closes the cluster link after a failure, or because the sender is stopping.
struct link_bye {
  std::uint64_t epoch = 0;
};

/// Cluster link traffic relayed through node `via`, because `from` and `to`
/// cannot reach each other directly.
struct link_forward {
  node_id from;
  node_id to;
  node_id via;
  std::string
    words; // one message, encoded as in actors/cluster/link/link_items.hpp
};

/// A local actor's response to the peer's request with this `number`.
struct link_response {
  std::uint64_t number = 0;
  caf::message message;
};

// -- background jobs and purges -----------------------------------------------

/// Asks a node's maintenance actor for its pending background work
/// (`node_jobs`).
struct read_jobs {
  /// Asks only for `jobs` and `purges`, and does not hurry the node's purges.
  bool is_for_status = false;

  static constexpr std::tuple added_fields{
    added_field{&read_jobs::is_for_status, 6}};
};

/// Reports the latest error in purging deleted text from disk
/// (`node_jobs::problem`). Never sent to another node.
struct purge_problem {
  std::string text;
};

/// A node's pending background work: long-running jobs, and purges of deleted
/// text from disk.
struct node_jobs {
  std::vector<job_brief> jobs{};
  std::vector<storage::purge_state> purges{};
  /// Human-readable error from the node's last purge of deleted text. Empty if
  /// there was none.
  std::string problem{};
  /// For each shard with files awaiting garbage collection: the Raft log index
  /// at which the oldest file was marked for deletion.
  std::vector<std::pair<shard_id, log_index>> released_files{};
  std::string file_problem{}; // why this node cannot delete those files
  /// The node may still hold partial data from uploads that ended up to this
  /// many milliseconds ago. 0 if it holds no partial uploads.
  mono_ms parts_unchecked_ms = 0;
  bool has_sweeps = false; // an account deletion is in progress
  /// Why a bucket keeps old versions of deleted uploads, or of expired backups.
  std::string kept_uploads{};
  std::string kept_backups{};
  bool is_sweeping_versions = false; // `kept_uploads` is not known yet

  static constexpr std::tuple added_fields{
    added_field{&node_jobs::kept_uploads, 6},
    added_field{&node_jobs::kept_backups, 6},
    added_field{&node_jobs::is_sweeping_versions, 6}};

  /// How many shards still have deleted text to purge from this node's disk.
  [[nodiscard]] std::uint16_t purging() const {
    return static_cast<std::uint16_t>(
      std::ranges::count(purges, true, &storage::purge_state::pending));
  }
};

// -- controllers and rebalancers ----------------------------------------------

/// A replica's status, as included in its node's periodic status report.
struct replica_brief {
  shard_id shard;
  replica_id self;
  bool leads = false;
  /// Leader only: the Raft membership matches the cluster map, all members are
  /// voters, and no leadership transfer is due.
  bool settled = false;
  log_index commit;
  log_index applied;
  std::vector<node_id> voters{}; // leader only

  static constexpr std::tuple added_fields{
    added_field{&replica_brief::voters, 3}};
};

/// A node's status report to the leading controller, which manages the cluster.
/// Sent every limits::control_interval while connected, and more often after
/// the cluster map changes.
struct node_report {
  node_id node;
  std::uint64_t version = 0; // of the node's latest cluster map
  std::string cluster_address;
  std::string client_url;
  std::uint32_t connections = 0;
  /// While draining: all clients have left, or the grace period has expired.
  bool clients_gone = false;
  std::vector<replica_brief> replicas;
  /// API keys whose last-used date is newer than in this node's cluster map.
  std::vector<service_key> used_keys{};
  std::vector<job_brief> jobs{}; // jobs on the node's replicas
  std::uint16_t purging = 0;     // number of shards still to be purged
  program_format program{};
  std::optional<store_report> files{};
  /// Server settings given to the node as startup options.
  std::optional<setting_rows> options{};
  std::string zone{};
  std::vector<node_id> overdue{}; // see cluster/healing/absence_tracker.hpp
  std::optional<node_notices> notices{};

  static constexpr std::tuple added_fields{
    added_field{&node_report::options, 3}, added_field{&node_report::zone, 3},
    added_field{&node_report::overdue, 3},
    added_field{&node_report::notices, 3}};
};

/// Takes a read snapshot of the receiving node's tables for a backup by node
/// `reader`. Replaces that reader's previous snapshot.
struct freeze_store {
  node_id reader;
  bool releases = false; // only release the previous snapshot
  /// Selects the reader's second snapshot, for full backups in the background.
  bool is_background = false;

  static constexpr std::tuple added_fields{
    added_field{&freeze_store::is_background, 5}};
};

/// Describes the snapshot taken by `freeze_store`.
struct store_copy {
  std::vector<cluster::raft_group_copy> groups{};
  unix_ms high_water_mark_ms = 0; // high-water mark for message ids
};

struct read_frozen {
  node_id reader;
  storage::frozen_query query;
  bool is_background = false; // see `freeze_store`

  static constexpr std::tuple added_fields{
    added_field{&read_frozen::is_background, 5}};
};

/// Asks a node to retain the Raft log entries that the next backup to one
/// destination needs. Sent after each backup, and stored by the receiver.
struct log_hold {
  static constexpr version_number added_in = 4;

  /// A hash of the destination's URL, or 0 for a backup in progress.
  std::uint64_t destination = 0;
  node_id writer{};
  /// By shard: the last entry in the backup, or 0 to retain nothing. The next
  /// backup reads this entry again, to detect a rollback.
  std::vector<log_index> from{};
  unix_ms at_ms = 0;
  /// The backup's number if the destination is `--backup-to`, and otherwise 0.
  std::uint64_t number = 0;
  /// The nodes that write to the same destination. The URL does not show this,
  /// because a path can be a shared or a local directory.
  std::vector<node_id> replaces{};

  [[nodiscard]] bool covers(shard_id shard, log_index entry) const {
    return shard.value() < from.size() && from[shard.value()] != log_index{}
           && from[shard.value()] <= entry;
  }
};

/// Requests an early backup to `--backup-to`, unless a backup with a higher
/// number than `after` exists.
struct back_up_early {
  static constexpr version_number added_in = 4;

  std::uint64_t after = 0;
};

/// Announces an account deletion to a node's `erasure_recorder_actor`.
struct record_erasure {
  static constexpr version_number added_in = 6;

  user_id user{};
  removal_mode mode = removal_mode::keep;
  unix_ms at_ms = 0;
};

/// Announces that a shard's Raft log will be truncated up to `through`. Never
/// sent to another node.
struct truncation_notice {
  shard_id shard;
  log_index through;
  bool is_purge = false; // the receiver must send `cut_log` to the replica
};

/// Releases this node's backup snapshots. Never sent to another node.
struct revoke_backup_snapshots {};

/// Sends this node's signing keys (`token.key`) to a peer's controller, which
/// responds once it has persisted them.
struct store_token_keys {
  static constexpr version_number added_in = 3;

  std::string file;
};

/// Asks a rebalancer for the status (`replica_brief`) of each replica on its
/// node.
struct read_replicas {};

/// Asks the rebalancer of a stopping node to transfer all its leaderships.
/// Returns how many Raft groups the node still leads once no further transfer
/// is possible, or after limits::quiesce_time.
struct quiesce {};

} // namespace caucus
