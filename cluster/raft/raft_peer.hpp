// One Raft server of one shard. It has no thread, clock or disk: the caller
// passes an event and the time, and gets a list of things to do. The engine is
// C-Raft 0.22.1 (`raft_step()`) behind a C bridge, with the guards of
// docs/internals/raft_engine.md, section 4.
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
/// 1. Persist `state` and the changes of the log. They may share one batch.
/// 2. Send `messages` in order, but only when every `state` so far is on disk:
///    no server may hear of a term or a vote that a crash could undo. Entries
///    may still be unwritten: `persisted` tells the engine about them.
/// 3. Apply entries up to `commit`.
struct output {
  std::optional<hard_state> state;
  std::optional<log_index> truncate_from;
  std::vector<log_entry> entries;
  std::vector<outgoing_message> messages;
  /// Apply entries up to here. All of them are on this server's own disk.
  log_index commit;
  role now = role::follower;
  log_term term;
  /// 0: unknown.
  replica_id leader;
  /// The engine refused (not leader, or busy) and appended nothing.
  bool refused = false;
  /// Replace the log and the tables by the snapshot that `receive` just
  /// accepted, in one synced batch, then call `snapshot_installed`. The data
  /// was fetched before. Apply nothing in between: `commit` does not move.
  std::optional<snapshot_meta> install;
  /// The message was ignored, because its leader lacks entries that this server
  /// knows as committed. So a quorum has lost data, and this may be the only
  /// copy: pass no more messages.
  bool is_contradicted = false;
};

/// Reads entries `from` to `to`, both included, from the caller's log, to send
/// them to a follower. It must not wait for a disk: it returns what is in
/// memory from `from` on, maybe nothing, and starts to load the rest. Missing
/// entries count as lost on the network: the engine asks for them again, at the
/// latest after a heartbeat.
using log_reader
  = std::function<std::vector<log_entry>(log_index from, log_index to)>;

/// Returns the state that this replica can send to another one now. Its index
/// is at least that of the last `snapshot_taken`. Keep the log above it until
/// the other replica has it, or it will need one snapshot after the other.
using snapshot_source = std::function<snapshot_meta()>;

/// The snapshot that `message` offers, if any. Fetch its data first, and only
/// then pass the message to `receive`. Thread safe.
[[nodiscard]] std::optional<snapshot_meta>
offered_snapshot(std::string_view message);

/// One Raft server. Not thread safe, but it may move between threads. Aborts
/// the process on corrupt state (guard G9).
class raft_peer {
public:
  raft_peer(const peer_options& options, log_reader reader);

  /// Sets the source of snapshots for followers that are too far behind. They
  /// get the last `snapshot_taken` otherwise. Call it before `start`.
  void set_snapshot_source(snapshot_source source) {
    source_ = std::move(source);
  }

  /// Call it first, with the state on disk. A sole voter leads at once, in a
  /// new term: a standby may have entries of the old one that are lost here.
  output start(const shard_log& found, mono_ms now);

  /// Leader only: appends an entry, and gives it its index and term. Refuses
  /// and appends nothing if this server does not lead, is handing over, or has
  /// `limits::raft_uncommitted_max` uncommitted entries (G6). A `change` is
  /// also refused during another change, before an entry of this term is
  /// committed (G7: submit a barrier), and if it changes more than one member
  /// or a voter cannot follow yet (G5).
  output submit(entry_kind kind, shared_bytes payload, mono_ms now);

  /// The log is on disk up to `index`, whose entry has the term `term`. Reports
  /// about truncated entries are ignored. Do not pass on the report of a write
  /// that began before the newest `truncate_from`.
  output persisted(log_index index, log_term term, mono_ms now);

  /// Takes the bytes of another replica's message. Ignores malformed ones.
  output receive(replica_id from, std::string_view bytes, mono_ms now);

  /// Call it when `now` has reached `next_timeout()`.
  output timeout(mono_ms now);

  /// The connection to the leader has closed. A follower then acts as if the
  /// leader had been silent for long, and stands for election after
  /// `limits::raft_early_election`. A false alarm costs only a pre-vote, which
  /// the others refuse. Ask for `next_timeout` afterwards.
  void suspect_leader(mono_ms now);

  /// Call it when a committed `change` entry was applied.
  output configuration_applied(log_index index, std::string_view configuration,
                               mono_ms now);

  /// The tables on disk contain everything up to `meta.index`. The engine keeps
  /// `trailing` entries before that. Persist `meta` before this call. Delete
  /// entries up to `meta.index - trailing` only after it. Ignored if a newer
  /// snapshot exists or is being installed.
  output snapshot_taken(const snapshot_meta& meta, std::uint64_t trailing,
                        mono_ms now);

  /// Forgets the entries up to `through`, which must be below the index of the
  /// last snapshot. Delete them only after this call. Not during an install.
  output cut_log(log_index through, mono_ms now);

  /// Call it when the snapshot of `output::install` is on disk.
  output snapshot_installed(const snapshot_meta& meta, mono_ms now);

  /// Leader only: hands leadership to a voter (0: the best one) without waiting
  /// for an election timeout. `refused` if that is impossible now. If it fails
  /// later, this server continues to lead after at most one election timeout.
  output transfer(replica_id to, mono_ms now);

  /// When to call `timeout`: at least `limits::raft_timer_min` after the last
  /// call. Every call may change it.
  [[nodiscard]] mono_ms next_timeout() const noexcept;
  /// A standby is never a candidate for others, even without a leader.
  [[nodiscard]] role current_role() const noexcept;
  [[nodiscard]] log_term current_term() const noexcept {
    return engine_.state().term;
  }
  /// 0: unknown.
  [[nodiscard]] replica_id leader() const noexcept { return engine_.leader(); }
  [[nodiscard]] log_index first_index() const noexcept {
    return trail_.first();
  }
  [[nodiscard]] log_index last_index() const noexcept { return trail_.last(); }
  [[nodiscard]] log_index durable_index() const noexcept { return durable_; }
  [[nodiscard]] log_index commit_index() const noexcept { return commit_; }
  /// Whether this server has the entry, in its log or in a snapshot. If so, a
  /// snapshot up to this entry need not be fetched.
  [[nodiscard]] bool has(log_index index, log_term term) const noexcept {
    return index <= trail_.snapshot() || trail_.term_at(index) == term;
  }
  /// 0 if the entry is neither in the log nor the last snapshot's.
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
  /// Leader only: the last entry certainly on a replica's disk; 0: unknown.
  [[nodiscard]] log_index match_index(replica_id of) const noexcept {
    return engine_.match(of);
  }

private:
  /// Carries out what a step asks for. `offered` are the entries that the
  /// caller gave to the step: the engine accepted the last `count` of them.
  void absorb(const engine_update& update, std::span<log_entry> offered,
              output& out);
  void absorb_entries(const engine_update& update, std::span<log_entry> offered,
                      output& out);
  /// Every call ends with this: it reports state, commit index and role.
  output finish(output out);
  /// Whether this server is a voter in the newest configuration in its log.
  [[nodiscard]] bool votes() const;
  /// Whether this server is the only voter.
  [[nodiscard]] bool sole_voter() const;
  void begin_own_term();
  [[nodiscard]] log_index on_majority() const;
  /// Sets the time. The engine needs a clock that never goes back.
  mono_ms at(mono_ms now) { return now_ = std::max(now_, now + skipped_); }

  // what only a leader does
  [[nodiscard]] bool may_submit(const log_entry& entry) const;
  [[nodiscard]] bool may_submit_change(const log_entry& entry) const;

  // messages from other replicas
  [[nodiscard]] bool acceptable(replica_id from, const message& message) const;
  [[nodiscard]] bool contradicts_commit(const message& message) const;
  void receive_entries(replica_id from, message message, output& out);
  engine_update receive_vote_request(replica_id from, const message& message);

  // messages to other replicas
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
  log_index durable_;      // own log, as last reported by the caller
  log_index commit_;       // as last reported to the caller
  log_index applied_;      // known as applied: at the start, or by an install
  snapshot_meta snapshot_; // the last one taken or installed
  bool installing_ = false;
  bool stands_aside_ = false; // until the timer fires again (G16)
  mono_ms now_ = 0;           // the engine's clock
  mono_ms skipped_ = 0;       // how far that is ahead of the caller's
  mono_ms not_before_ = 0;    // no timeout; on the caller's clock
};

} // namespace caucus::replication
