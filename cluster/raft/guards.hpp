// Works around the bugs of C-Raft 0.22.1 (docs/internals/raft_engine.md,
// section 4, lists them by number). Each guard is a pure function, so it can be
// tested, and deleted when a release of the engine fixes the bug.
#pragma once

#include "cluster/raft/configuration.hpp"
#include "cluster/raft/message.hpp"
#include "model/ids.hpp"

#include <functional>
#include <optional>
#include <vector>

namespace caucus::replication {

/// G1: the engine records a configuration change under a wrong index, unless
/// the change is the first new entry of its message. Splits the message so that
/// this is always true. Pass the parts to the engine in order.
[[nodiscard]] std::vector<message> split_at_changes(message original);

/// G2: the engine answers a rejected pre-vote with the request's own term. A
/// candidate with an old term would never learn the newer one. This adds it.
void raise_rejected_pre_vote(message& result, log_term current);

/// G3: the engine mishandles an `append_entries` that begins below our
/// snapshot: it may truncate the log, or reject entries that are committed.
/// Moves the start of such a message from a current leader up to the snapshot.
void trim_below_snapshot(message& append, log_index snapshot,
                         log_term snapshot_term);

/// G4: the engine's counters break if a late rejection names an entry that the
/// follower has by now. Turns such a rejection into a success.
void correct_stale_rejection(message& result, log_index match);

/// G14: if entries or a snapshot come from an older term, the engine's answer
/// has a field that was never set. The leader would count entries that this
/// server lacks. Returns true for such messages: keep them from the engine.
[[nodiscard]] bool of_older_term(const message& message, log_term current);

/// G14: the answer to such a message: a rejection with the newer term.
[[nodiscard]] message rejection_of(const message& request, log_term current,
                                   log_index last);

/// What `may_change` needs to know about the group.
struct change_context {
  replica_id self;
  const std::vector<member>* current = nullptr;
  log_index current_index;
  log_index last;
  /// The last entry on a replica's disk; 0: unknown. Works for the leader too.
  std::function<log_index(replica_id)> match;
};

/// G5: whether the leader may propose these members now. Only one may
/// change at a time (Ongaro, 4.1). A new server starts as a standby, and
/// votes when it has nearly all entries. A majority of the new voters must have
/// the previous change. A leader never removes its own vote: it hands over
/// first.
/// G12: the engine keeps each follower's progress by its position in the
/// list, even after a change that keeps the number of members. So members
/// that stay must keep their order, or the leader mixes up their progress.
[[nodiscard]] bool may_change(const change_context& now,
                              const std::vector<member>& proposed);

/// G12: the wanted members in the order that Raft needs: those who stay keep
/// their places, and new ones follow. Empty if nobody is wanted, if a member is
/// named twice, or if one has no id.
[[nodiscard]] std::optional<std::vector<member>>
in_order(const std::vector<member>& now, const std::vector<member>& wanted);

/// G13: the last entry that the leader may send to `to`. A server must not see
/// a change that takes its vote before that change is committed. Otherwise a
/// group of two can lose its leader for ever: the leader demotes the other
/// server, crashes and forgets the change. Then only the other one has the
/// longer log, but it does not stand for election.
[[nodiscard]] log_index last_to_send(replica_id to,
                                     const configuration_history::item& newest,
                                     log_index commit, log_index last);

/// G5: changes a configuration so that the server `self` is a voter in it. A
/// server must vote even if it believes to be a standby (Ongaro, 4.1), but
/// C-Raft's does not. A new voter that has not yet heard of its promotion would
/// block every election. A standby still never becomes a candidate, because
/// raft_peer does not send its vote requests.
[[nodiscard]] std::string with_vote_of(replica_id self,
                                       std::string_view configuration);

} // namespace caucus::replication
