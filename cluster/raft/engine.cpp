// Wraps C-Raft's server in C++ types.
#include "cluster/raft/engine.hpp"

#include "cluster/raft/guards.hpp"
#include "cluster/raft/invariant.hpp"
#include "model/limits.hpp"

#include <list>
#include <optional>
#include <string>

namespace caucus::replication {

namespace {

craft_bytes view(std::string_view bytes) {
  return {bytes.data(), bytes.size()};
}

/// Converts log entries to C-Raft structs, and owns their configuration bytes.
class imported_entries {
public:
  imported_entries(replica_id self, std::span<const log_entry> entries) {
    entries_.reserve(entries.size());
    for (const auto& entry : entries) {
      craft_entry one{};
      one.term = entry.term.value();
      one.kind = static_cast<craft_entry_kind>(entry.kind);
      if (entry.kind == entry_kind::change)
        one.configuration
          = view(bytes_.emplace_back(with_vote_of(self, *entry.payload)));
      entries_.push_back(one);
    }
  }

  [[nodiscard]] const craft_entry* data() const { return entries_.data(); }
  [[nodiscard]] unsigned size() const {
    return static_cast<unsigned>(entries_.size());
  }

private:
  std::vector<craft_entry> entries_;
  std::list<std::string> bytes_; // a list, because the strings must not move
};

/// Converts snapshot metadata to a C-Raft struct, and owns its configuration
/// bytes.
class imported_snapshot {
public:
  imported_snapshot(replica_id self, const snapshot_meta& meta)
    : configuration_(with_vote_of(self, meta.configuration)),
      meta_{meta.index.value(), meta.term.value(),
            meta.configuration_index.value(), view(configuration_)} {}
  imported_snapshot(const imported_snapshot&) = delete;
  imported_snapshot& operator=(const imported_snapshot&) = delete;

  [[nodiscard]] const craft_snapshot* data() const { return &meta_; }

private:
  std::string configuration_;
  craft_snapshot meta_;
};

message export_message(const craft_message& from) {
  return {.kind = static_cast<message_kind>(from.kind),
          .term = log_term{from.term},
          .index = log_index{from.index},
          .index_term = log_term{from.index_term},
          .commit = log_index{from.commit},
          .rejected = log_index{from.rejected},
          .granted = from.granted,
          .pre_vote = from.pre_vote,
          .disrupt_leader = from.disrupt_leader,
          .configuration_index = log_index{from.configuration_index}};
}

std::uint64_t time_of(mono_ms now) {
  require(now >= 0, "the monotonic time is negative");
  return static_cast<std::uint64_t>(now);
}

/// Calls a step function of the C bridge and converts its result to C++ types.
template <class Call, class... Args>
engine_update step(craft* self, Call call, mono_ms now, Args... args) {
  craft_update from{};
  const auto status = call(self, time_of(now), args..., &from);
  require(status != CRAFT_BROKEN,
          "the Raft log conflicts with the leader's log");
  engine_update to;
  to.rejected = status == CRAFT_REJECTED;
  if (to.rejected)
    return to;
  to.first = log_index{from.first};
  to.count = from.count;
  to.barrier = from.barrier;
  to.install = from.install;
  to.messages.reserve(from.message_count);
  for (const auto& one : std::span{from.messages, from.message_count})
    to.messages.push_back(
      {replica_id{one.peer}, export_message(one), one.entry_count});
  return to;
}

} // namespace

engine::engine(const peer_options& options)
  : self_(options.id), craft_(nullptr, &craft_close) {
  craft_options to{};
  to.id = options.id.value();
  to.seed = options.seed;
  to.election_ms = static_cast<unsigned>(options.election.count());
  to.heartbeat_ms = static_cast<unsigned>(options.heartbeat.count());
  to.install_ms = static_cast<unsigned>(in_ms(limits::raft_install_timeout));
  to.inflight_entries_max = limits::raft_inflight_entries_max;
  require(to.id != 0 && to.heartbeat_ms > 0 && to.heartbeat_ms < to.election_ms,
          "peer_options");
  craft_.reset(craft_open(&to));
  require(craft_ != nullptr, "out of memory");
}

engine_update engine::start(const hard_state& state,
                            const snapshot_meta* snapshot,
                            std::span<const log_entry> entries, mono_ms now) {
  const imported_entries imported{self_, entries};
  std::optional<imported_snapshot> meta;
  craft_found found{};
  found.term = state.term.value();
  found.voted_for = state.voted_for.value();
  found.first = 1;
  if (snapshot != nullptr) {
    found.snapshot = meta.emplace(self_, *snapshot).data();
    found.first = snapshot->index.value() + 1;
  }
  if (!entries.empty())
    found.first = entries.front().index.value();
  found.entries = imported.data();
  found.count = imported.size();
  return step(craft_.get(), craft_start, now, &found);
}

engine_update engine::submit(std::span<const log_entry> entries, mono_ms now) {
  const imported_entries imported{self_, entries};
  return step(craft_.get(), craft_submit, now, imported.data(),
              imported.size());
}

engine_update engine::receive(replica_id from, const message& message,
                              mono_ms now) {
  const imported_entries imported{self_, message.entries};
  craft_message to{};
  to.kind = static_cast<craft_message_kind>(message.kind);
  to.peer = from.value();
  to.term = message.term.value();
  to.index = message.index.value();
  to.index_term = message.index_term.value();
  to.commit = message.commit.value();
  to.rejected = message.rejected.value();
  to.configuration_index = message.configuration_index.value();
  to.granted = message.granted;
  to.pre_vote = message.pre_vote;
  to.disrupt_leader = message.disrupt_leader;
  to.entry_count = imported.size();
  to.entries = imported.data();
  std::string configuration;
  if (message.kind == message_kind::install_snapshot)
    configuration = with_vote_of(self_, message.configuration);
  to.configuration = view(configuration);
  return step(craft_.get(), craft_receive, now, &to);
}

void engine::forget_silent_leader(mono_ms now) noexcept {
  craft_forget_silent_leader(craft_.get(), time_of(now));
}

engine_update engine::persisted(log_index index, mono_ms now) {
  return step(craft_.get(), craft_persisted, now, index.value());
}

engine_update engine::timeout(mono_ms now) {
  return step(craft_.get(), craft_timeout, now);
}

engine_update engine::configure(log_index index, std::string_view configuration,
                                mono_ms now) {
  const auto own_view = with_vote_of(self_, configuration);
  const auto bytes = view(own_view);
  return step(craft_.get(), craft_configure, now, index.value(), &bytes);
}

engine_update engine::compact(const snapshot_meta& taken,
                              std::uint64_t trailing, mono_ms now) {
  const imported_snapshot meta{self_, taken};
  return step(craft_.get(), craft_compact, now, meta.data(),
              static_cast<unsigned>(trailing));
}

engine_update engine::installed(const snapshot_meta& snapshot, mono_ms now) {
  const imported_snapshot meta{self_, snapshot};
  return step(craft_.get(), craft_installed, now, meta.data());
}

engine_update engine::transfer(replica_id to, mono_ms now) {
  return step(craft_.get(), craft_transfer, now, to.value());
}

} // namespace caucus::replication
