// One Raft server of one shard. It has no thread, clock or disk: the caller
// passes an event and the time, and gets a list of actions. The engine is
// C-Raft 0.22.1 (`raft_step()`) behind a C bridge. G1, G2, ... refer to the
// workarounds in docs/internals/raft_engine.md, section 4.
#pragma once

#include "cluster/raft/configuration.hpp"
#include "cluster/raft/engine.hpp"
#include "cluster/raft/term_index.hpp"
#include "model/log/log.hpp"
#include "model/time.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace caucus::replication {

/// An encoded message to another replica of the shard. An AppendEntries message
/// contains the entries themselves.
struct outgoing_message {
  replica_id to;
  std::string bytes;
};

/// What the caller must do, in this order:
/// 1. Persist `state` and the log changes. They may share one batch.
/// 2. Send `messages` in order, but only once every `state` so far is on disk,
///    so that no peer receives a term or vote that a crash could undo. Entries
///    need not be on disk yet; report them later with `persisted`.
/// 3. Apply entries up to `commit`.
struct output {
  std::optional<hard_state> state;
  std::optional<log_index> truncate_from;
  std::vector<log_entry> entries;
  std::vector<outgoing_message> messages;
  /// The caller may apply Raft log entries up to this index. All of them are on
  /// this server's own disk.
  log_index commit;
  role now = role::follower;
  log_term term;
  /// 0 if the leader is unknown.
  replica_id leader;
  /// The call was rejected (not leader, or busy) and nothing was appended.
  bool rejected = false;
  /// If set, replace the log and the tables with this snapshot in one synced
  /// batch, then call `snapshot_installed`. The caller fetched the data before
  /// calling `receive`. Apply nothing meanwhile; `commit` does not advance.
  std::optional<snapshot_meta> install;
  /// The message was ignored because the sending leader lacks entries that are
  /// committed on this server. A quorum has therefore lost data, and this
  /// replica may be the only copy. The caller must stop passing in messages.
  bool is_contradicted = false;
};

/// Reads entries `from` to `to`, inclusive, from the caller's log for sending
/// to a follower. It must not block on disk: it returns the leading entries
/// that are in memory, possibly none, and starts loading the rest. Missing
/// entries are treated as lost in transit, and C-Raft requests them again by
/// the next heartbeat.
using log_reader
  = std::function<std::vector<log_entry>(log_index from, log_index to)>;

/// Returns the snapshot that this replica can send to a follower now. Its index
/// is at least that of the last `snapshot_taken`. Keep the log after that index
/// until the follower has installed the snapshot, or the follower will
/// immediately need another one.
using snapshot_source = std::function<snapshot_meta()>;

/// The snapshot that `message` offers, if any. Fetch its data first, and only
/// then pass the message to `receive`. Thread safe.
[[nodiscard]] std::optional<snapshot_meta>
offered_snapshot(std::string_view message);

/// One Raft server. Not thread safe, but it may move between threads. Aborts
/// the process on corrupt state (G9 in docs/internals/raft_engine.md).
class raft_peer {
public:
  raft_peer(const peer_options& options, log_reader reader);

  /// Sets the source of snapshots for followers that are too far behind. The
  /// default is the last `snapshot_taken`. Call this before `start`.
  void set_snapshot_source(snapshot_source source) {
    source_ = std::move(source);
  }

  /// Call this first, with the state read from disk. A sole voter becomes
  /// leader immediately, in a new term, because a standby may have entries from
  /// the old term that this server has lost.
  output start(const shard_log& found, mono_ms now);

  /// Appends a Raft log entry and assigns its index and term. The entry is
  /// rejected if this server is not the leader, is transferring leadership, or
  /// has `limits::raft_uncommitted_max` uncommitted entries (G6).
  ///
  /// A membership change is also rejected during another change, before an
  /// entry of this term is committed (G7: submit a no-op entry first), or if it
  /// changes more than one member or a voter has not caught up (G5). The G
  /// numbers refer to docs/internals/raft_engine.md.
  output submit(entry_kind kind, shared_bytes payload, mono_ms now);

  /// Reports that the log is on disk up to the entry with `index` and `term`.
  /// Reports about truncated entries are ignored. Do not report a write that
  /// began before the latest `truncate_from`.
  output persisted(log_index index, log_term term, mono_ms now);

  /// Handles an encoded message from another replica. Ignores malformed input.
  output receive(replica_id from, std::string_view bytes, mono_ms now);

  /// Call it when `now` has reached `next_timeout()`.
  output timeout(mono_ms now);

  /// Call this when the connection to the leader closes. A follower then starts
  /// an election after `limits::raft_early_election`, instead of the full
  /// election timeout. A false alarm costs only a rejected pre-vote. Read
  /// `next_timeout` again afterwards.
  void suspect_leader(mono_ms now);

  /// Call it when a committed membership change was applied.
  output configuration_applied(log_index index, std::string_view configuration,
                               mono_ms now);

  /// Reports that the tables on disk contain everything up to `meta.index`.
  /// C-Raft keeps `trailing` entries before that index. Persist `meta` before
  /// this call, and delete entries up to `meta.index - trailing` only after it.
  /// Ignored if a newer snapshot exists or is being installed.
  output snapshot_taken(const snapshot_meta& meta, std::uint64_t trailing,
                        mono_ms now);

  /// Compacts the log up to `through`, which must be below the last snapshot's
  /// index. Delete the entries from disk only after this call. Do not call this
  /// while a snapshot is being installed.
  output cut_log(log_index through, mono_ms now);

  /// Call it when the snapshot of `output::install` is on disk.
  output snapshot_installed(const snapshot_meta& meta, mono_ms now);

  /// Leader only: transfers leadership to the voter `to` (0 lets C-Raft choose)
  /// without waiting for an election timeout. Sets `rejected` if that is not
  /// possible now. If the transfer fails later, this server resumes as leader
  /// within one election timeout.
  output transfer(replica_id to, mono_ms now);

  /// When to call `timeout`: at least `limits::raft_timer_min` after the last
  /// call. Every call may change it.
  [[nodiscard]] mono_ms next_timeout() const noexcept;
  /// A standby (non-voter) is reported as a follower, never as a candidate.
  [[nodiscard]] role current_role() const noexcept;
  [[nodiscard]] log_term current_term() const noexcept {
    return engine_.state().term;
  }
  /// Returns 0 if the leader is unknown.
  [[nodiscard]] replica_id leader() const noexcept { return engine_.leader(); }
  [[nodiscard]] log_index first_index() const noexcept {
    return trail_.first();
  }
  [[nodiscard]] log_index last_index() const noexcept { return trail_.last(); }
  [[nodiscard]] log_index durable_index() const noexcept { return durable_; }
  [[nodiscard]] log_index commit_index() const noexcept { return commit_; }
  /// Whether this server has the Raft log entry with this index and term, in
  /// its log or in a snapshot. If so, a snapshot up to this entry need not be
  /// fetched.
  [[nodiscard]] bool has(log_index index, log_term term) const noexcept {
    return index <= trail_.snapshot() || trail_.term_at(index) == term;
  }
  /// Returns the term of a Raft log entry, or 0 if the entry is neither in the
  /// log nor the snapshot's last entry.
  [[nodiscard]] log_term term_at(log_index index) const noexcept {
    return trail_.term_at(index);
  }
  /// The newest applied configuration, for `snapshot_meta`. Empty if none is
  /// known yet.
  [[nodiscard]] const configuration_history::item&
  configuration() const noexcept {
    return configurations_.applied();
  }
  /// The members in the newest configuration of the log, applied or not.
  [[nodiscard]] const std::vector<member>& members() const noexcept {
    return configurations_.newest().members;
  }
  /// Leader only: the last index known to be on a replica's disk, or 0.
  [[nodiscard]] log_index match_index(replica_id of) const noexcept {
    return engine_.match(of);
  }

private:
  /// Translates a C-Raft update into `out`. `offered` holds the entries passed
  /// to the step, of which C-Raft accepted the last `update.count`.
  void absorb(const engine_update& update, std::span<log_entry> offered,
              output& out);
  void absorb_entries(const engine_update& update, std::span<log_entry> offered,
                      output& out);
  /// Ends every step by adding the hard state, commit index and role to `out`.
  output finish(output out);
  /// Whether this server is a voter in the newest configuration in its log.
  [[nodiscard]] bool votes() const;
  /// Whether this server is the only voter.
  [[nodiscard]] bool sole_voter() const;
  void begin_own_term();
  [[nodiscard]] log_index on_majority() const;
  /// Advances C-Raft's clock, which must never go backwards.
  mono_ms at(mono_ms now) { return now_ = std::max(now_, now + skipped_); }

  // These functions run only on the leader.
  [[nodiscard]] bool may_submit(const log_entry& entry) const;
  [[nodiscard]] bool may_submit_change(const log_entry& entry) const;

  // These functions handle messages from other replicas.
  [[nodiscard]] bool acceptable(replica_id from, const message& message) const;
  [[nodiscard]] bool contradicts_commit(const message& message) const;
  void receive_entries(replica_id from, message message, output& out);
  engine_update receive_vote_request(replica_id from, const message& message);

  // These functions send messages to other replicas.
  void send(const engine_update::addressed& one, output& out);
  void send_entries(const engine_update::addressed& one, output& out);
  [[nodiscard]] std::vector<log_entry> entries_for(log_index from, log_index to,
                                                   const output& out) const;
  [[nodiscard]] std::vector<log_entry> read(log_index from, log_index to) const;
  void offer_snapshot(message& message) const;

  replica_id self_;
  engine engine_;
  log_reader reader_;
  snapshot_source source_;

  term_index trail_;
  configuration_history configurations_;
  hard_state state_;       // as last reported to the caller
  log_index durable_;      // last index on disk, as reported by the caller
  log_index commit_;       // as last reported to the caller
  log_index applied_;      // applied index at startup or at the last install
  snapshot_meta snapshot_; // the last one taken or installed
  bool installing_ = false;
  /// True if this candidate yields to a rival until the next timeout, to avoid
  /// a split vote (workaround G16).
  bool stands_aside_ = false;
  mono_ms now_ = 0;        // C-Raft's clock
  mono_ms skipped_ = 0;    // how far `now_` is ahead of the caller's clock
  mono_ms not_before_ = 0; // earliest next timeout, on the caller's clock
};

} // namespace caucus::replication
