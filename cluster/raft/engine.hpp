// Wraps a C-Raft server ("the engine") in C++ types. Every configuration passed
// to C-Raft lists the local server as a voter, so that a newly promoted standby
// cannot block elections (see G5 in guards.hpp).
#pragma once

#include "cluster/raft/craft_bridge.h"
#include "cluster/raft/message.hpp"
#include "model/log/log.hpp"
#include "model/time.hpp"

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

namespace caucus::replication {

enum class role : std::uint8_t {
  follower = 0,
  candidate = 1,
  leader = 2,
  last = leader,
};
static_assert(role{CRAFT_FOLLOWER} == role::follower
              && role{CRAFT_CANDIDATE} == role::candidate
              && role{CRAFT_LEADER} == role::leader);

struct peer_options {
  replica_id id;
  /// Seed of the random part of election timeouts.
  std::uint32_t seed = 1;
  std::chrono::milliseconds election;
  std::chrono::milliseconds heartbeat;
};

/// The result of one C-Raft step: the actions that the caller must perform.
struct engine_update {
  /// C-Raft rejected the call and changed nothing.
  bool rejected = false;
  /// If `count` is not 0, `count` new entries replace the log from `first` on.
  /// They are either the last entries passed to the step, or a new leader's
  /// no-op entry (`barrier`).
  log_index first;
  std::uint32_t count = 0;
  bool barrier = false;
  /// The caller must install the snapshot of the message it passed in.
  bool install = false;

  struct addressed {
    replica_id to;
    message content;
    /// For append_entries: how many entries the caller must add to the message.
    std::uint32_t entry_count = 0;
  };
  std::vector<addressed> messages;
};

/// One Raft server. Aborts if a leader contradicts committed entries or memory
/// runs out. `now` must never decrease.
class engine {
public:
  explicit engine(const peer_options& options);

  /// Starts the Raft server from its stored state. `entries` must have no gaps.
  /// If it is empty, the log starts after the snapshot.
  engine_update start(const hard_state& state, const snapshot_meta* snapshot,
                      std::span<const log_entry> entries, mono_ms now);
  engine_update submit(std::span<const log_entry> entries, mono_ms now);
  engine_update receive(replica_id from, const message& message, mono_ms now);
  /// Clears a follower's known leader if no message has arrived from it for an
  /// election timeout. Do not call this while a snapshot is being installed.
  void forget_silent_leader(mono_ms now) noexcept;
  engine_update persisted(log_index index, mono_ms now);
  engine_update timeout(mono_ms now);
  engine_update configure(log_index index, std::string_view configuration,
                          mono_ms now);
  engine_update compact(const snapshot_meta& taken, std::uint64_t trailing,
                        mono_ms now);
  engine_update installed(const snapshot_meta& meta, mono_ms now);
  engine_update transfer(replica_id to, mono_ms now);

  [[nodiscard]] hard_state state() const noexcept {
    return {log_term{craft_term(craft_.get())},
            replica_id{craft_voted_for(craft_.get())}};
  }
  [[nodiscard]] log_index commit() const noexcept {
    return log_index{craft_commit_index(craft_.get())};
  }
  [[nodiscard]] log_index last() const noexcept {
    return log_index{craft_last_index(craft_.get())};
  }
  [[nodiscard]] mono_ms next_timeout() const noexcept {
    return static_cast<mono_ms>(craft_next_timeout(craft_.get()));
  }
  [[nodiscard]] replica_id leader() const noexcept {
    return replica_id{craft_leader(craft_.get())};
  }
  [[nodiscard]] role current_role() const noexcept {
    return static_cast<role>(craft_current_role(craft_.get()));
  }
  [[nodiscard]] log_index match(replica_id of) const noexcept {
    return log_index{craft_match_index(craft_.get(), of.value())};
  }

private:
  replica_id self_;
  std::unique_ptr<craft, decltype(&craft_close)> craft_;
};

} // namespace caucus::replication
