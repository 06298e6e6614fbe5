// Workarounds ("guards") for bugs in C-Raft 0.22.1. They are numbered G1, G2,
// ... in docs/internals/raft_engine.md, section 4. Each is a pure function, so
// it can be tested, and deleted once a C-Raft release fixes the bug.
#pragma once

#include "cluster/raft/configuration.hpp"
#include "cluster/raft/message.hpp"
#include "model/ids.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace caucus::replication {

/// Workaround G1: C-Raft records a configuration change under the wrong index
/// unless the change is the first new entry of its message. Splits the message
/// before each change. Pass the parts to C-Raft in order.
[[nodiscard]] std::vector<message> split_at_changes(message original);

/// Workaround G2: C-Raft rejects a pre-vote with the request's own term, so a
/// candidate with a stale term would never learn the current term. Raises the
/// response's term to `current`.
void raise_rejected_pre_vote(message& result, log_term current);

/// Workaround G3: if an `append_entries` begins below our snapshot, C-Raft may
/// truncate the log or reject committed entries. Trims such a message from a
/// current leader so that it begins at the snapshot.
void trim_below_snapshot(message& append, log_index snapshot,
                         log_term snapshot_term);

/// Workaround G4: a follower's rejection may arrive after it has accepted the
/// same entry, which corrupts C-Raft's progress counters. Turns such a stale
/// rejection into a success.
void correct_stale_rejection(message& result, log_index match);

/// Workaround G14: C-Raft's response to entries or a snapshot from an older
/// term has an uninitialised field, so the leader could count entries that this
/// server lacks. Returns true for such messages, which must not reach C-Raft.
[[nodiscard]] bool of_older_term(const message& message, log_term current);

/// Workaround G14: builds the rejection, with the current term, for a message
/// from an older term.
[[nodiscard]] message rejection_of(const message& request, log_term current,
                                   log_index last);

/// The Raft group state that `may_change` needs.
struct change_context {
  replica_id self;
  const std::vector<member>* current = nullptr;
  log_index current_index;
  log_index last;
  /// Returns the last index on a replica's disk, or 0 if unknown. Also works
  /// for the leader.
  std::function<log_index(replica_id)> match;
};

/// Whether the leader may propose this membership now.
///
/// Workaround G5: only one member may change at a time (Ongaro, 4.1). A new
/// server starts as a standby (non-voter), and is promoted when it has nearly
/// caught up. A quorum of the new voters must have the previous change. A
/// leader never demotes or removes itself; it transfers leadership first.
///
/// Workaround G12: C-Raft tracks follower progress by list position, and keeps
/// it across a change that preserves the member count. Remaining members must
/// therefore keep their order, or the leader mixes up their progress.
[[nodiscard]] bool may_change(const change_context& now,
                              const std::vector<member>& proposed);

/// Workaround G12: orders `wanted` as C-Raft requires. Existing members keep
/// their order, and new members follow. Returns nullopt if `wanted` is empty,
/// or contains a duplicate or a zero id.
[[nodiscard]] std::optional<std::vector<member>>
in_order(const std::vector<member>& now, const std::vector<member>& wanted);

/// Workaround G13: returns the last entry that the leader may send to `to`. A
/// server must not receive its own demotion before that change is committed.
/// Otherwise a group of two can become permanently leaderless: the leader sends
/// the demotion, crashes, and loses the entry. The other server then has the
/// longer log, but does not stand for election.
[[nodiscard]] log_index last_to_send(replica_id to,
                                     const configuration_history::item& newest,
                                     log_index commit, log_index last);

/// Workaround G5: returns the configuration with `self` marked as a voter. A
/// server must grant votes even if its own log lists it as a standby, or
/// non-voter (Ongaro, 4.1), but C-Raft does not. A new voter that has not yet
/// received its promotion would block every election. A standby still cannot be
/// elected, because raft_peer drops its vote requests.
[[nodiscard]] std::string with_vote_of(replica_id self,
                                       std::string_view configuration);

} // namespace caucus::replication
