// One Raft server. Turns each C-Raft step into one `output`.
// The workarounds G1 to G17 are explained in docs/internals/raft_engine.md.
#include "cluster/raft/raft_peer.hpp"

#include "cluster/raft/guards.hpp"
#include "cluster/raft/invariant.hpp"
#include "cluster/raft/mutants.hpp"
#include "model/limits.hpp"

#include <bit>

namespace caucus::replication {

namespace {

/// Returns the highest Raft term on disk. The stored term and vote (hard state)
/// are not enough, because a new shard starts with a log entry but no hard
/// state.
log_term found_term(const shard_log& found) {
  auto term = found.state.term;
  if (found.snapshot)
    term = std::max(term, found.snapshot->term);
  if (!found.entries.empty())
    term = std::max(term, found.entries.back().term);
  return term;
}

/// The tie-breaker between simultaneous candidates. It compares the random part
/// of the replica ids first. Otherwise the same node would win in all shards.
std::uint64_t election_rank(replica_id replica) {
  return std::rotl(replica.value(), 16);
}

/// The snapshot in an `install_snapshot` message.
snapshot_meta snapshot_in(const message& message) {
  return {message.index, message.index_term, message.configuration,
          message.configuration_index};
}

/// Whether `append` matches our log at or after `index`, and begins with a
/// configuration change.
bool appends_change_after(log_index index, const message& append,
                          const term_index& log) {
  return !append.entries.empty()
         && append.entries.front().kind == entry_kind::change
         && index != log_index{} && index <= append.index
         && log.term_at(append.index) == append.index_term;
}

} // namespace

raft_peer::raft_peer(const peer_options& options, log_reader reader)
  : self_(options.id), engine_(options), reader_(std::move(reader)) {}

mono_ms raft_peer::next_timeout() const noexcept {
  // Workaround G8: C-Raft's deadline can stay in the past, which would cause a
  // busy loop.
  const auto due
    = std::max(engine_.next_timeout(), now_ + in_ms(limits::raft_timer_min));
  return std::max(due - skipped_, not_before_);
}

role raft_peer::current_role() const noexcept {
  auto now = engine_.current_role();
  return now == role::candidate && !votes() ? role::follower : now;
}

// -- startup ------------------------------------------------------------------

bool raft_peer::votes() const {
  const auto& who = configurations_.newest().members;
  return std::ranges::any_of(
    who, [this](const member& one) { return one.voter && one.id == self_; });
}

bool raft_peer::sole_voter() const {
  const auto& who = configurations_.newest().members;
  return votes() && std::ranges::count(who, true, &member::voter) == 1;
}

output raft_peer::start(const shard_log& found, mono_ms now) {
  const auto* snapshot = found.snapshot ? &*found.snapshot : nullptr;
  state_ = found.state;
  applied_ = found.applied;
  if (snapshot != nullptr) {
    snapshot_ = *snapshot;
    trail_.restart(snapshot->index, snapshot->term);
    configurations_.restart(snapshot->configuration_index,
                            snapshot->configuration);
  }
  if (!found.entries.empty())
    trail_.begin_at(found.entries.front().index);
  for (const auto& entry : found.entries) {
    require(entry.index.value() == trail_.last().value() + 1,
            "the Raft log on disk has a gap");
    trail_.append(entry.term);
    if (entry.kind == entry_kind::change
        && entry.index > configurations_.newest().index)
      configurations_.append(entry.index, *entry.payload);
  }
  require(snapshot != nullptr || found.entries.empty()
            || found.entries.front().kind == entry_kind::change,
          "the Raft log does not start with a configuration");
  // If a snapshot at index 1 replaced entry 1, C-Raft would send a new replica
  // neither the snapshot nor the entry.
  require(snapshot == nullptr || snapshot->index != log_index{1}
            || (!found.entries.empty()
                && found.entries.front().index == log_index{1}),
          "a snapshot at index 1 exists, but Raft log entry 1 is missing");
  require(applied_ <= trail_.last(),
          "the applied index is beyond the end of the Raft log");
  // Raft log entry 1, the initial configuration, is the same on every replica,
  // so it counts as committed.
  configurations_.apply(std::max(applied_, log_index{1}));
  durable_ = trail_.last();

  auto state = hard_state{found_term(found), found.state.voted_for};
  if (state.term != found.state.term)
    state.voted_for = replica_id{};
  // Workaround G11: a sole voter must start a new term (see begin_own_term).
  if (sole_voter() && !mutated(mutant::g11_old_term_at_start))
    state = {log_term{state.term.value() + 1}, self_};
  output out;
  absorb(engine_.start(state, snapshot, found.entries, at(now)), {}, out);
  // This configuration was applied before the restart and will not be applied
  // again, so report it to C-Raft here.
  if (configurations_.applied().index.value() > 1)
    absorb(engine_.configure(configurations_.applied().index,
                             configurations_.applied().bytes, now_),
           {}, out);
  return finish(std::move(out));
}

// -- processing the output of the Raft engine ---------------------------------

void raft_peer::absorb_entries(const engine_update& update,
                               std::span<log_entry> offered, output& out) {
  auto first = update.first;
  auto end = log_index{trail_.last().value() + 1};
  require(first.value() > 0 && first <= end,
          "an append would leave a gap in the Raft log");
  require(first > std::max(commit_, applied_),
          "committed entries would be truncated");
  if (first < end) {
    require(out.entries.empty(),
            "entries appended in this step would be truncated");
    out.truncate_from = first;
    trail_.truncate(first);
    configurations_.truncate(first);
    durable_ = std::min(durable_, log_index{first.value() - 1});
  }
  require(update.count <= offered.size(),
          "the Raft engine appended more entries than it was given");
  for (auto& entry : offered.last(update.count)) {
    require(entry.index.value() == trail_.last().value() + 1,
            "Raft log entries are not contiguous");
    trail_.append(entry.term);
    if (entry.kind == entry_kind::change)
      configurations_.append(entry.index, *entry.payload);
    out.entries.push_back(std::move(entry));
  }
}

void raft_peer::absorb(const engine_update& update,
                       std::span<log_entry> offered, output& out) {
  out.rejected = update.rejected;
  if (update.barrier) {
    auto barrier = make_barrier(update.first, engine_.state().term);
    absorb_entries(update, std::span{&barrier, 1}, out);
  } else if (update.count != 0) {
    absorb_entries(update, offered, out);
  }
  for (const auto& one : update.messages)
    send(one, out);
}

/// Mutation testing only: returns the last entry stored on a quorum, regardless
/// of its term (the bug in figure 8 of the Raft paper).
log_index raft_peer::on_majority() const {
  std::vector<log_index> has;
  for (const auto& one : configurations_.newest().members)
    if (one.voter)
      has.push_back(one.id == self_ ? durable_ : engine_.match(one.id));
  if (engine_.current_role() != role::leader || has.empty())
    return {};
  std::sort(has.begin(), has.end());
  return has[(has.size() - 1) / 2];
}

output raft_peer::finish(output out) {
  require(
    engine_.last() == trail_.last(),
    "the Raft engine and the term index disagree about the last log index");
  auto state = engine_.state();
  // A leader has voted for itself, even if there was no election (C-Raft skips
  // the election for a sole voter; workaround G11).
  if (engine_.current_role() == role::leader)
    state.voted_for = self_;
  if (mutated(mutant::votes_forgotten))
    state.voted_for = {};
  if (mutated(mutant::terms_forgotten))
    state = state_;
  if (state != state_) {
    require(state.term >= state_.term, "the Raft term decreased");
    out.state = state_ = state;
  }
  // C-Raft's commit index can be ahead of the local disk, and heartbeats
  // advance it during a snapshot install. Such entries must not be applied yet.
  if (!installing_)
    commit_ = std::max(commit_, std::min(engine_.commit(), durable_));
  if (!installing_ && mutated(mutant::commit_beyond_own_disk))
    commit_ = std::max(commit_, engine_.commit());
  if (!installing_ && mutated(mutant::commit_of_old_terms))
    commit_ = std::max(commit_, on_majority());
  out.commit = commit_;
  out.now = current_role();
  out.term = state.term;
  out.leader = engine_.leader();
  return out;
}

output raft_peer::persisted(log_index index, log_term term, mono_ms now) {
  at(now);
  output out;
  if (!installing_ && index > durable_ && index <= trail_.last()
      && trail_.term_at(index) == term) {
    durable_ = index;
    absorb(engine_.persisted(index, now_), {}, out);
  }
  return finish(std::move(out));
}

/// Workaround G11: C-Raft makes a sole voter the leader without starting a new
/// term. That term may already have had a leader (another server, or this
/// server before a crash), so two different entries could get the same index
/// and term. To force a new term, we feed C-Raft a vote request from a
/// candidate that cannot win, and discard the response.
void raft_peer::begin_own_term() {
  const message request{.kind = message_kind::request_vote,
                        .term = log_term{engine_.state().term.value() + 1},
                        .disrupt_leader = true};
  engine_.receive(self_, request, now_);
}

output raft_peer::timeout(mono_ms now) {
  at(now);
  stands_aside_ = false;
  output out;
  if (engine_.current_role() == role::follower && sole_voter() && !installing_
      && durable_ == trail_.last() && engine_.next_timeout() <= now_
      && !mutated(mutant::g11_old_term_later))
    begin_own_term();
  absorb(engine_.timeout(now_), {}, out);
  return finish(std::move(out));
}

/// Expires the election timer by moving C-Raft's clock forward. Raft's safety
/// does not depend on clocks.
void raft_peer::suspect_leader(mono_ms now) {
  if (engine_.current_role() != role::follower || leader() == replica_id{})
    return;
  skipped_ += 2 * in_ms(limits::raft_election);
  not_before_ = now + in_ms(limits::raft_early_election);
  at(now);
}

output raft_peer::configuration_applied(log_index index,
                                        std::string_view configuration,
                                        mono_ms now) {
  require(index <= commit_, "a configuration was applied before its commit");
  require(decode_configuration(configuration).has_value(),
          "a malformed configuration was applied");
  output out;
  configurations_.apply(index);
  absorb(engine_.configure(index, configuration, at(now)), {}, out);
  return finish(std::move(out));
}

output raft_peer::snapshot_taken(const snapshot_meta& meta,
                                 std::uint64_t trailing, mono_ms now) {
  at(now);
  output out;
  if (!installing_ && meta.index > trail_.snapshot()) {
    require(meta.index <= commit_, "a snapshot includes uncommitted entries");
    require(trail_.term_at(meta.index) == meta.term,
            "a snapshot's term does not match the Raft log");
    require(decode_configuration(meta.configuration).has_value(),
            "a snapshot has a malformed configuration");
    absorb(engine_.compact(meta, trailing, now_), {}, out);
    trail_.compact(meta.index, trailing);
    snapshot_ = meta;
  }
  return finish(std::move(out));
}

output raft_peer::cut_log(log_index through, mono_ms now) {
  require(!installing_ && through < snapshot_.index,
          "log compaction would remove entries that no snapshot covers");
  output out;
  // To shorten the log, report the current snapshot to C-Raft again, with fewer
  // entries to keep before it (`trailing`).
  const auto trailing = snapshot_.index.value() - through.value();
  absorb(engine_.compact(snapshot_, trailing, at(now)), {}, out);
  trail_.compact(snapshot_.index, trailing);
  return finish(std::move(out));
}

output raft_peer::snapshot_installed(const snapshot_meta& meta, mono_ms now) {
  require(installing_ && meta == snapshot_,
          "the installed snapshot is not the expected snapshot");
  output out;
  installing_ = false;
  durable_ = commit_ = applied_ = meta.index;
  configurations_.restart(meta.configuration_index, meta.configuration);
  absorb(engine_.installed(meta, at(now)), {}, out);
  return finish(std::move(out));
}

// -- leader only: proposals and leadership transfer ---------------------------

bool raft_peer::may_submit_change(const log_entry& entry) const {
  auto proposed = decode_configuration(*entry.payload);
  require(proposed.has_value(), "a malformed configuration was submitted");
  // Workaround G7: a new leader must commit an entry of its own term before it
  // changes the membership, because it may not know of an earlier change until
  // then (Ongaro's erratum of 2015).
  if (trail_.term_at(engine_.commit()) != engine_.state().term
      && !mutated(mutant::g7_no_fence))
    return false;
  change_context now;
  now.self = self_;
  now.current = &configurations_.newest().members;
  now.current_index = configurations_.newest().index;
  now.last = trail_.last();
  now.match = [this](replica_id id) { return engine_.match(id); };
  return may_change(now, *proposed);
}

bool raft_peer::may_submit(const log_entry& entry) const {
  if (engine_.current_role() != role::leader)
    return false;
  const auto waiting = trail_.last().value() - engine_.commit().value();
  if (waiting >= limits::raft_uncommitted_max // workaround G6
      && !mutated(mutant::g6_no_cap))
    return false;
  return entry.kind != entry_kind::change || may_submit_change(entry);
}

output raft_peer::submit(entry_kind kind, shared_bytes payload, mono_ms now) {
  at(now);
  require(payload != nullptr, "a Raft log entry has no payload");
  log_entry entry{log_index{trail_.last().value() + 1}, engine_.state().term,
                  kind, std::move(payload)};
  const std::span one{&entry, 1};
  output out;
  if (may_submit(entry))
    absorb(engine_.submit(one, now_), one, out);
  else
    out.rejected = true;
  return finish(std::move(out));
}

output raft_peer::transfer(replica_id to, mono_ms now) {
  output out;
  absorb(engine_.transfer(to, at(now)), {}, out);
  return finish(std::move(out));
}

// -- messages from other replicas ---------------------------------------------

bool raft_peer::acceptable(replica_id from, const message& message) const {
  if (from == self_ || from.value() == 0)
    return false;
  auto now = engine_.current_role();
  switch (message.kind) {
    case message_kind::append_entries:
    case message_kind::install_snapshot:
      // There can be no other leader in our term. C-Raft would handle this
      // message as a follower, and overwrite its leader state, which shares a
      // union with the follower state.
      if (now == role::leader && message.term == engine_.state().term)
        return false;
      // C-Raft would leak memory if it got a second snapshot during an install.
      return message.kind == message_kind::append_entries || !installing_;
    case message_kind::vote_result:
      // Workaround G8: for a pre-vote result, C-Raft reads a field that is
      // valid only in candidates.
      return !message.pre_vote || (now == role::candidate && !stands_aside_)
             || mutated(mutant::g8_pre_vote_results);
    case message_kind::request_vote:
      // Workaround G11: a leader must not grant a vote in its own term, in
      // which it has implicitly voted for itself.
      return now != role::leader || message.pre_vote
             || message.term != engine_.state().term
             || mutated(mutant::g11_leader_votes);
    case message_kind::timeout_now:
      // Workaround G11: `timeout_now` would make a sole voter the leader
      // without a new term, so it waits for its own timer instead. Workaround
      // G5: a standby (non-voter) must not stand for election.
      return votes() && (!sole_voter() || mutated(mutant::g11_told_to_lead));
    case message_kind::append_result: return true;
  }
  return false;
}

/// Detects a leader whose log conflicts with our committed entries. Raft rules
/// this out (5.4.3), unless a voter has lost data from its disk.
bool raft_peer::contradicts_commit(const message& message) const {
  if ((message.kind != message_kind::append_entries
       && message.kind != message_kind::install_snapshot)
      || message.term < engine_.state().term)
    return false;
  const auto committed
    = std::max({commit_, applied_, engine_.commit(), trail_.snapshot()});
  const auto conflicts = [&](log_index index, log_term term) {
    if (index < trail_.snapshot()) // terms never decrease within a log
      return term > trail_.snapshot_term();
    return index <= committed && term != trail_.term_at(index);
  };
  return conflicts(message.index, message.index_term)
         || std::ranges::any_of(message.entries, [&](const log_entry& entry) {
              return conflicts(entry.index, entry.term);
            });
}

void raft_peer::receive_entries(replica_id from, message message, output& out) {
  trim_below_snapshot(message, trail_.snapshot(), trail_.snapshot_term());
  for (auto& part : split_at_changes(std::move(message))) {
    // Workaround G17: a leader appends a configuration change only after the
    // previous change is committed. Report that commit to C-Raft now, or
    // truncating the new change would roll back both.
    if (const auto& last = configurations_.newest();
        !installing_ && appends_change_after(last.index, part, trail_)
        && !mutated(mutant::g17_long_rollback))
      absorb(engine_.configure(last.index, last.bytes, now_), {}, out);
    absorb(engine_.receive(from, part, now_), part.entries, out);
  }
}

engine_update raft_peer::receive_vote_request(replica_id from,
                                              const message& message) {
  // Workaround G15: forget a leader that has timed out. Otherwise C-Raft
  // rejects vote requests until its own election timer fires.
  if (!installing_)
    engine_.forget_silent_leader(now_);
  auto update = engine_.receive(from, message, now_);
  // Workaround G16: to avoid a split vote, the lower-ranked of two simultaneous
  // candidates yields. Connections between nodes preserve order, so the rival's
  // request arrives before its response to our request.
  if (message.pre_vote && election_rank(from) > election_rank(self_))
    for (const auto& each : update.messages)
      stands_aside_ = stands_aside_ || each.content.granted;
  return update;
}

output raft_peer::receive(replica_id from, std::string_view bytes,
                          mono_ms now) {
  at(now);
  output out;
  auto message = decode_message(bytes);
  if (!message || !acceptable(from, *message))
    return finish(std::move(out));
  const auto term = engine_.state().term;
  if (of_older_term(*message, term)) {
    out.messages.push_back(
      {from, encode_message(rejection_of(*message, term, trail_.last()))});
    return finish(std::move(out));
  }
  out.is_contradicted = contradicts_commit(*message);
  if (out.is_contradicted)
    return finish(std::move(out));
  if (message->kind == message_kind::append_entries) {
    receive_entries(from, std::move(*message), out);
    return finish(std::move(out));
  }
  if (message->kind == message_kind::append_result)
    correct_stale_rejection(*message, engine_.match(from));
  auto update = message->kind == message_kind::request_vote
                  ? receive_vote_request(from, *message)
                  : engine_.receive(from, *message, now_);
  absorb(update, {}, out);
  if (update.install) {
    require(
      message->index > std::max(commit_, applied_),
      "a snapshot at or below the commit index would replace the Raft log");
    installing_ = true;
    snapshot_ = snapshot_in(*message);
    trail_.restart(snapshot_.index, snapshot_.term);
    durable_ = log_index{};
    out.install = snapshot_;
  }
  return finish(std::move(out));
}

std::optional<snapshot_meta> offered_snapshot(std::string_view bytes) {
  if (!offers_snapshot(bytes))
    return std::nullopt;
  const auto message = decode_message(bytes);
  return message ? std::optional{snapshot_in(*message)} : std::nullopt;
}

// -- messages to other replicas -----------------------------------------------

std::vector<log_entry> raft_peer::read(log_index from, log_index to) const {
  std::vector<log_entry> result;
  auto next = from.value();
  while (next <= to.value()) {
    auto some = reader_(log_index{next}, to); // may return only the first few
    if (some.empty())
      break; // not in memory: the follower will ask again
    for (auto& entry : some) {
      require(entry.index.value() == next && next <= to.value()
                && entry.term == trail_.term_at(entry.index)
                && entry.payload != nullptr,
              "entries read from disk do not match the Raft log");
      ++next;
      result.push_back(std::move(entry));
    }
  }
  return result;
}

std::vector<log_entry> raft_peer::entries_for(log_index from, log_index to,
                                              const output& out) const {
  // The Raft log entries that were just appended are not in the caller's log
  // yet, so take them from `out`.
  auto fresh = out.entries.empty() ? log_index{to.value() + 1}
                                   : out.entries.front().index;
  std::vector<log_entry> result;
  if (from < fresh) {
    auto end = std::min(to, log_index{fresh.value() - 1});
    result = read(from, end);
    if (result.empty() || result.back().index < end)
      return result;
  }
  for (const auto& entry : out.entries)
    if (entry.index >= from && entry.index <= to)
      result.push_back(entry);
  return result;
}

/// Splits the entries into messages of at most `raft_message_bytes_max` (or one
/// larger entry). This is invisible to C-Raft, which only counts entries.
/// Entries that are not in memory are omitted; the follower treats that as a
/// lost message and asks again. An empty message is still sent, as a heartbeat.
void raft_peer::send_entries(const engine_update::addressed& one, output& out) {
  auto from = log_index{one.content.index.value() + 1};
  auto to
    = last_to_send(one.to, configurations_.newest(), engine_.commit(),
                   log_index{one.content.index.value() + one.entry_count});
  auto entries = entries_for(from, to, out);
  auto part = one.content;
  std::size_t bytes = 0;
  for (auto& entry : entries) {
    auto size = entry.payload->size();
    if (!part.entries.empty()
        && bytes + size > limits::raft_message_bytes_max) {
      out.messages.push_back({one.to, encode_message(part)});
      part.index = part.entries.back().index;
      part.index_term = part.entries.back().term;
      part.entries.clear();
      bytes = 0;
    }
    bytes += size;
    part.entries.push_back(std::move(entry));
  }
  out.messages.push_back({one.to, encode_message(part)});
}

void raft_peer::offer_snapshot(message& message) const {
  auto meta = source_ ? source_() : snapshot_;
  require(meta.index >= message.index,
          "no sufficiently recent snapshot is available to send");
  message.index = meta.index;
  message.index_term = meta.term;
  message.configuration = meta.configuration;
  message.configuration_index = meta.configuration_index;
}

void raft_peer::send(const engine_update::addressed& one, output& out) {
  if (one.content.kind == message_kind::append_entries) {
    send_entries(one, out);
    return;
  }
  // Workaround G5: C-Raft treats the local server as a voter even if it is a
  // standby (non-voter), so it becomes a candidate when the leader times out.
  // Drop its vote requests.
  if (one.content.kind == message_kind::request_vote && !votes()
      && !mutated(mutant::g5_standby_candidate))
    return;
  auto message = one.content;
  raise_rejected_pre_vote(message, engine_.state().term);
  if (message.kind == message_kind::install_snapshot)
    offer_snapshot(message);
  out.messages.push_back({one.to, encode_message(message)});
}

} // namespace caucus::replication
