// Scans the tail of the Raft log after a failover, for conversation and
// presence changes that clients may have missed.
#include "actors/shard/missed_changes.hpp"

#include "actors/services/event_frames.hpp"
#include "actors/services/requests.hpp"

#include <algorithm>

namespace caucus {

namespace {

struct takeover {
  shard_actor::pointer self;
  const actor_registry& actors;
  wall_clock now;
  frame_origin leadership;
  std::function<bool()> serves;

  auto read(auto query) const {
    return ask(self, actors.background_reader, std::move(query));
  }
};

/// Sends each conversation's latest seq to its members in a `heads` event.
/// Handles one conversation at a time, to avoid delaying client requests.
task<> tell_heads(takeover job, std::vector<conv_id> convs) {
  for (; !convs.empty() && job.serves(); convs.pop_back()) {
    const auto found = AWAIT(job.read(read_conversation{convs.back()}));
    if (!found.row)
      continue;
    const auto& row = *found.row;
    const frame::heads_event event{{{row.conv, row.head}}};
    auto heads = frame_for_members(row, found.members,
                                   ordered_frame(event, row.conv, row.head));
    heads.by = job.leadership;
    send_to_users(job.self, job.actors, heads);
  }
}

/// Notifies the affected clients. A `heads` event, even with seq 0, makes a
/// client call `sync`, which also fetches receipts and preferences.
void tell_changes(const takeover& job, recent_changes& changed) {
  for (const auto& [conv, user] : changed.take_private()) {
    const frame::heads_event event{{{conv, message_seq{}}}};
    send_to_users(
      job.self, job.actors,
      fan_out{.users = std::make_shared<const std::vector<user_id>>(1, user),
              .content = {ordered_frame(event, conv, {})},
              .by = job.leadership});
  }
  tell_heads(job, changed.take_conversations()).detach();
}

/// Reads up to limits::takeover_entries Raft log entries ending at `last`. A
/// size limit may cut off the later ones. Halves the range while its start has
/// been compacted away. Returns an empty list if no entries remain.
task<std::vector<log_entry>> read_log_tail(takeover job, log_index last) {
  std::vector<log_entry> entries;
  for (std::uint64_t count = limits::takeover_entries;
       entries.empty() && count > 0 && last != log_index{} && job.serves();
       count /= 2) {
    const log_index from{last.value() - std::min(last.value(), count) + 1};
    entries = AWAIT(job.read(read_log{job.leadership.shard, from, last}));
  }
  co_return entries;
}

task<> find_missed_changes(takeover job, on_changed_users on_users) {
  const auto shard = job.leadership.shard;
  const auto& actors = job.actors;
  recent_changes changed{job.now()};
  const auto status = AWAIT(
    ask(job.self, actors.replicas.at(shard.value()), read_status{shard}));
  bool has_told_heads = false;
  bool is_partial = false;
  // Scan further back for presence than for messages, because presence events
  // may have been delayed by waiting for other shards.
  for (auto last = status.applied;
       status.applied.value() - last.value() < limits::takeover_entries_max;) {
    auto entries = AWAIT(read_log_tail(job, last));
    if (entries.empty()) {
      is_partial = last != log_index{};
      break;
    }
    const log_index before{entries.front().index.value() - 1};
    while (!entries.empty()) { // each read is capped at log_read_bytes_max
      changed.add(entries);
      if (!has_told_heads && changed.too_many())
        co_return resync_all_clients(job.self, actors);
      const log_index next{entries.back().index.value() + 1};
      if (next > last)
        break;
      entries = AWAIT(job.read(read_log{shard, next, last}));
    }
    if (changed.span_ms() >= in_ms(limits::takeover_time)
        && !std::exchange(has_told_heads, true))
      tell_changes(job, changed);
    if (changed.span_ms() >= in_ms(limits::presence_repeat_span))
      break;
    last = before;
  }
  if (!has_told_heads)
    tell_changes(job, changed);
  if (job.serves())
    on_users(changed.take_users(), is_partial);
}

/// Like `tell_heads`, but first waits for the Raft commands in flight.
task<> tell_final_heads(takeover job, std::vector<conv_id> convs) {
  const auto shard = job.leadership.shard;
  AWAIT(
    ask(job.self, job.actors.replicas.at(shard.value()), read_barrier{shard}));
  AWAIT(tell_heads(job, convs));
}

} // namespace

void announce_head(shard_actor::pointer self, const actor_registry& actors,
                   const frame_origin& leadership, const conv_id& conv) {
  // An error means a failover, after which the new leader publishes the seq.
  tell_final_heads({self, actors, {}, leadership, [] { return true; }}, {conv})
    .detach();
}

void announce_missed_changes(shard_actor::pointer self,
                             const actor_registry& actors, wall_clock now,
                             const frame_origin& leadership,
                             std::function<bool()> serves,
                             on_changed_users on_users) {
  // With no peers there was no other leader, so clients have missed nothing.
  bool alone = true;
  actors.links.each([&](node_id, const link_actor&) { alone = false; });
  if (!alone)
    // Errors are ignored: reader actors and Raft replicas fail only at
    // shutdown.
    find_missed_changes(
      {self, actors, std::move(now), leadership, std::move(serves)},
      std::move(on_users))
      .detach();
}

} // namespace caucus
